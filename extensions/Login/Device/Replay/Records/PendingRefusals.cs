using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The stored refusals of each unfinished <see cref="WindowedReplay"/>. They name the original entries, which are still in the stored log.</summary>
/// <remarks>With them, a device that has stopped during the replay writes the same entries again that the server has saved.</remarks>
internal sealed class PendingRefusals
{
    private readonly IJournal _journal;
    private readonly Dictionary<ContentHash, List<EntryRefusal>> _byObject = [];

    public PendingRefusals(IJournal journal)
    {
        _journal = journal;
        foreach (var (name, round) in journal.Settings(Prefix))
            ListOf(ContentHash.Parse(name.AsSpan()[Prefix.Length..name.LastIndexOf('/')])).AddRange(RefusalRound.FromBytes(round.Span).Refusals);
    }

    /// <summary>The objects that have such refusals.</summary>
    public IEnumerable<ContentHash> Objects => _byObject.Keys;

    public IReadOnlyList<EntryRefusal> Of(ContentHash id) => _byObject.GetValueOrDefault(id) ?? [];

    /// <summary>Stores refusals. Returns the store's error, or null once they are durable.</summary>
    public Reject? Add(ContentHash id, IReadOnlyList<EntryRefusal> refusals)
    {
        byte[] round = new RefusalRound(refusals, IsKeyRetired: false).ToBytes();
        var error = OpenObjects.TryStore(() => _journal.PutSetting($"{Prefix}{id}/{Of(id).Count:D10}", round));
        if (error is null) ListOf(id).AddRange(refusals);
        return error;
    }

    /// <summary>Returns the removal of an object's settings. Call <see cref="OnRemoved"/> when it is committed.</summary>
    public static IEnumerable<(string Name, byte[]? Value)> RemovalOf(ContentHash id, IJournal journal) =>
        journal.Settings($"{Prefix}{id}/").Select(setting => (setting.Key, (byte[]?)null));

    public void OnRemoved(ContentHash id) => _byObject.Remove(id);

    private List<EntryRefusal> ListOf(ContentHash id) => _byObject.TryGetValue(id, out var refusals) ? refusals : _byObject[id] = [];

    private const string Prefix = LoginDeviceKeys.PendingRefusals;
}
