using System.Text;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The stored results of one collection's replays: the refused writes, and the entries that were repeated with a new key.</summary>
/// <remarks>Each replay adds settings of its own, so its cost does not grow with the earlier ones. The caller commits them with the new log.</remarks>
internal sealed class ReplayRecords(ContentHash id, IJournal journal)
{
    private IReadOnlyList<RejectedWrite>? _all;
    private HashSet<ContentHash>? _repeated;

    /// <summary>The refused writes that are not dismissed, oldest first. The instance changes only with its contents.</summary>
    public IReadOnlyList<RejectedWrite> All => _all ??= journal.Settings(WritesPrefixOf(id)).SelectMany(setting => Parse(setting.Value.Span)).ToArray();

    /// <summary>The entries of retired keys that were written again. The server may store them as ignored entries, but they are not rejected.</summary>
    public IReadOnlySet<ContentHash> Repeated => _repeated ??=
    [
        .. journal.Settings(RepeatedPrefixOf(id))
            .SelectMany(setting => Encoding.UTF8.GetString(setting.Value.Span).Split(' '))
            .Select(hash => ContentHash.Parse(hash)),
    ];

    /// <summary>Whether some of the writes were made before the server erased data.</summary>
    public bool PredateErasure => journal.TryGetSetting(WritesPrefixOf(id) + ErasureName, out _);

    /// <summary>The attachments that the refused writes refer to.</summary>
    public IEnumerable<ContentHash> Files => FilesIn(All);

    /// <summary>The removal of the refused writes' settings. Call <see cref="OnDismissed"/> when it is committed.</summary>
    public IEnumerable<(string Name, byte[]? Value)> Dismissal => RemovalOf(WritesPrefixOf(id));

    /// <summary>The removal of all settings of this class.</summary>
    public IEnumerable<(string Name, byte[]? Value)> Removal => Dismissal.Concat(RemovalOf(RepeatedPrefixOf(id)));

    /// <summary>Returns the settings that record one replay, after <paramref name="storedCount"/> earlier refused writes.</summary>
    /// <remarks>Pass null as the count for the writes that remain after an erasure. They are the first of the new list.</remarks>
    public static IEnumerable<(string Name, byte[]? Value)> SettingsFor(
        ContentHash id, int? storedCount, IReadOnlyList<RejectedWrite> writes, IReadOnlyList<ContentHash> repeated)
    {
        if (repeated.Count > 0) yield return ($"{RepeatedPrefixOf(id)}{repeated[0]}", Encoding.UTF8.GetBytes(string.Join(' ', repeated)));
        if (writes.Count == 0) yield break;
        string name = WritesPrefixOf(id) + (storedCount is null ? ErasureName : $"{storedCount:D10}");
        yield return (name, Encoding.UTF8.GetBytes(string.Join('\n', writes.Select(ToLiteral))));
        foreach (var file in FilesIn(writes)) yield return (RefusedReferences.MarkerOf(file), id.ToBytes());
    }

    public void OnStored(IReadOnlyList<RejectedWrite> writes)
    {
        if (_all is not null && writes.Count > 0) _all = _all.Concat(writes).ToArray();
        _repeated = null;
    }

    public void OnDismissed() => _all = [];

    /// <summary>Returns the ids of the attachments and previews that a value refers to.</summary>
    public static IEnumerable<ContentHash> FilesIn(Literal value) =>
        Attachment.FindIn(value).SelectMany(file => new[] { file, file.Preview }).OfType<Attachment>().Select(file => file.Id);

    private static IEnumerable<ContentHash> FilesIn(IEnumerable<RejectedWrite> writes) =>
        writes.Select(write => write.Item).OfType<Literal>().SelectMany(item => FilesIn(item)).Distinct();

    private static string WritesPrefixOf(ContentHash id) => $"{RefusedReferences.WritesPrefix}{id}/";

    private static string RepeatedPrefixOf(ContentHash id) => $"{LoginDeviceKeys.Repeated}{id}/";

    private IEnumerable<(string, byte[]?)> RemovalOf(string prefix) => journal.Settings(prefix).Select(setting => (setting.Key, (byte[]?)null));

    private static Literal ToLiteral(RejectedWrite write) =>
        Literal.Map.Of(("key", write.Key), ("reason", write.Reason)).WithIf("item", write.Item).WithIf("own", write.OwnValues)
            .WithIf("detail", write.Detail is { } detail ? (Literal)detail.ToString() : null);

    private static List<RejectedWrite> Parse(ReadOnlySpan<byte> lines)
    {
        var writes = new List<RejectedWrite>();
        foreach (var line in lines.Split((byte)'\n'))
        {
            var map = (Literal.Map)LiteralReader.ReadTrusted(lines[line]);
            var write = new RejectedWrite(map.Text("key")!, map["item"], map.Text("reason")!) { OwnValues = map["own"] };
            writes.Add(write.With(RefusalDetail.In(map.Text("detail"))));
        }
        return writes;
    }

    private const string ErasureName = "0";   // It sorts before the other names, which have ten digits.
}
