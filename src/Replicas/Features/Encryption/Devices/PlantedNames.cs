using Hhs.Actors.Journal;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Repairs the names that an earlier release took from a stranger, whom a stolen device had added to the home object.</summary>
/// <remarks>
/// The name moves to a copy that only the user reads. The stranger's object stays as <c>NAME-unverified</c>.
/// Source: docs/protocol/private.md#home.
/// </remarks>
/// <param name="host">The node or browser tab.</param>
/// <param name="home">The user's home object on that host.</param>
internal sealed class PlantedNames(IPersonHost host, PersonHome home)
{
    private readonly LocalNames _names = new(host.Journal);
    private readonly SemaphoreSlim _gate = new(1, 1);
    private volatile Snapshot? _last;

    /// <summary>Returns a function that tells whether a name of an object comes from a stranger.</summary>
    public async Task<Func<string, ContentHash, bool>> ReadAsync()
    {
        var history = await HistoryWithStrangersAsync().ConfigureAwait(false);
        return (name, id) => !name.Contains(Suffix, StringComparison.Ordinal) && history.IsIntroducedBy(id, field => IsPlanted(field, name));

        bool IsPlanted(HomeField field, string name) =>
            !history.Devices.HasCard(field.Device) && field.Value.Text("name") is { } given && NameNormalizer.AreSame(given, name);
    }

    /// <summary>Repairs all names, and switches the collections that are open under them.</summary>
    public async Task RepairAllAsync()
    {
        var isPlanted = await ReadAsync().ConfigureAwait(false);
        foreach (var (name, _) in _names.All.Where(one => isPlanted(one.Name, one.Id)))
        {
            await RepairAsync(name).ConfigureAwait(false);
            if (_names.TryFind(name, out var copy)) await host.NameAsync(name, copy).ConfigureAwait(false);
        }
    }

    /// <summary>Repairs a name before it is opened. If its object cannot be copied, the name is free afterwards.</summary>
    /// <remarks>It writes to the store directly, because the caller may be in the host's queue for changes of names.</remarks>
    /// <param name="name">The name.</param>
    /// <param name="warn">Receives the report of a repair. With null, the host does.</param>
    public async Task RepairAsync(string name, Action<string>? warn = null)
    {
        if (!_names.TryFind(name, out var id)) return;
        var isPlanted = await ReadAsync().ConfigureAwait(false);
        if (!isPlanted(name, id)) return;
        await _gate.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_names.TryFind(name, out var current) && current == id) await ReplaceAsync(name, id, warn).ConfigureAwait(false);
        }
        finally
        {
            _gate.Release();
        }
    }

    private async Task ReplaceAsync(string name, ContentHash id, Action<string>? warn)
    {
        var planted = await host.FollowAsync(id).ConfigureAwait(false);
        // Another of the user's devices may have made the copy already.
        var copy = await home.Fetch.FollowNamedAsync(name).ConfigureAwait(false) ?? await TryCopyAsync(planted).ConfigureAwait(false);
        string? kept = home.Fetch.FreeName(name + Suffix, id);
        if (kept is not null) _names.Assign(kept, id);
        if (copy is not null) _names.Assign(name, copy.Id);
        foreach (var old in _names.All.Where(one => one.Id == id && NameNormalizer.AreSame(one.Name, name))) _names.Remove(old.Name);
        warn ??= planted.Host.Runtime.Warn;
        warn($"another person had listed an object as your '{name}', probably with a stolen device, and could read it. "
            + $"That object is now '{kept ?? id.ToString()}', and your new changes to '{name}' do not reach it");
    }

    private async Task<ObjectHandle?> TryCopyAsync(ObjectHandle planted)
    {
        if (!home.Fetch.IsStored(planted.Id) || StoredGroups.IsGroup(host.Journal, planted.Id)) return null;
        try
        {
            return await ObjectMover.CopyContentsAsync(host, planted).ConfigureAwait(false);
        }
        catch (HhsException)   // The thief has chosen the contents, so no refusal may keep the name or block a revocation.
        {
            return null;
        }
    }

    // Nearly every home object has never had another member. The store's index shows that, so the object need not be loaded.
    private async Task<HomeRecord> HistoryWithStrangersAsync()
    {
        if (PrivateObjects.HomeIn(host.Journal) is not { } id) return HomeRecord.Empty;
        long bytes = host.Journal.BytesOf(id);
        if (_last is { } last && (last.Home, last.Bytes) == (id, bytes)) return last.History;
        var keys = new TagCode.KeyPool();
        var history = host.Journal.ReadIndex(id).Any(NamesMember) ? await home.ReadHistoryAsync(id).ConfigureAwait(false) : HomeRecord.Empty;
        _last = new(id, bytes, history);
        return history;

        bool NamesMember(IndexedEntry entry) =>
            TagCode.TryDecode(entry.Tags.Span, keys, out var tags) && tags.Any(tag => tag.Key == PrivateTags.RightOf(Right.Read));
    }

    private sealed record Snapshot(ContentHash Home, long Bytes, HomeRecord History);

    private const string Suffix = "-unverified";
}
