using System.Globalization;
using System.Text;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Keeps the server's encrypted records of its recent decisions, and returns them after the server was restored from a backup.</summary>
/// <remarks>
/// The device cannot read the records, so the server decides which of them stay. They belong to no collection, so no wipe removes them.
/// Use the class on the event loop. Source: docs/protocol/recovery.md#decisions.
/// </remarks>
internal sealed class StoredDecisions(OpenObjects objects, ServerLink link)
{
    private readonly List<string> _arriving = [];

    /// <summary>Shows the digest to the server. Call it before the requests to open, which must wait if the server needs the records.</summary>
    /// <param name="isNew">True if the device has never had a collection of the server.</param>
    public void OnConnected(bool isNew)
    {
        _arriving.Clear();
        var (count, digest) = ReadState();
        link.Enqueue(new LoginMessage.DecisionDigest(count, digest, isNew));
    }

    public void OnRequested()
    {
        string[] records = [.. objects.Settings.Settings(BlockPrefix).SelectMany(block => Split(block.Value))];
        foreach (var part in LoginMessage.Decisions.Split(0, records, ReadState().Digest)) link.Send(part);
    }

    public void OnReceived(LoginMessage.Decisions part)
    {
        if (_arriving.Count <= LoginMessage.Decisions.CountMax) _arriving.AddRange(part.Records);
        if (part.More) return;
        // If the store has refused earlier records, these would leave a gap. The server sends both again on the next connection.
        bool isNext = part.Start == 0 || part.Start == ReadState().Count;
        if (isNext && part.Start + _arriving.Count <= LoginMessage.Decisions.CountMax) objects.InOneCommit(() => Store(part.Start, part.Digest));
        _arriving.Clear();
    }

    private void Store(int start, string digest)
    {
        var settings = objects.Settings;
        if (start == 0) settings.Write(settings.Settings(BlockPrefix).Select(block => (block.Key, (byte[]?)null)));
        int first = start / BlockRecords;
        string[] earlier = settings.Get($"{BlockPrefix}{first}") is { } last ? Split(last) : [];
        foreach (var (index, block) in earlier.Concat(_arriving).Chunk(BlockRecords).Index())
            settings.Put($"{BlockPrefix}{first + index}", Encoding.UTF8.GetBytes(string.Join(' ', block)));
        settings.Put(StateKey, Encoding.UTF8.GetBytes($"{start + _arriving.Count} {digest}"));
    }

    private (int Count, string Digest) ReadState() =>
        objects.Settings.Get(StateKey) is { } state && Split(state) is [var count, var digest]
            ? (int.Parse(count, CultureInfo.InvariantCulture), digest)
            : (0, "");

    private static string[] Split(ReadOnlyMemory<byte> value) => Encoding.UTF8.GetString(value.Span).Split(' ');

    private const string StateKey = LoginDeviceKeys.DecisionDigest, BlockPrefix = LoginDeviceKeys.DecisionRecords;
    private const int BlockRecords = 32;
}
