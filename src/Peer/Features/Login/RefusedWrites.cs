using System.Text;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Peer.Login;

/// <summary>The stored results of one collection's replays: the refused writes, and the entries that were repeated with a new key.</summary>
/// <remarks>Each replay adds settings of its own, so its cost does not grow with the earlier ones. The caller commits them with the new log.</remarks>
internal sealed class RefusedWrites(ContentHash id, IJournal journal)
{
    private readonly string _writesPrefix = $"{RefusedReferences.WritesPrefix}{id}/", _repeatedPrefix = $"{StoreKeys.Login}repeated/{id}/";
    private IReadOnlyList<RejectedWrite>? _all;
    private HashSet<ContentHash>? _repeated;

    /// <summary>The refused writes that are not dismissed, oldest first. The instance changes only with its contents.</summary>
    public IReadOnlyList<RejectedWrite> All => _all ??= [.. journal.Settings(_writesPrefix).SelectMany(setting => Parse(setting.Value.Span))];

    /// <summary>The entries of retired keys that were written again. The server may store them as ignored entries, but they are not rejected.</summary>
    public IReadOnlySet<ContentHash> Repeated => _repeated ??=
    [
        .. journal.Settings(_repeatedPrefix)
            .SelectMany(setting => Encoding.UTF8.GetString(setting.Value.Span).Split(' '))
            .Select(hash => ContentHash.Parse(hash)),
    ];

    /// <summary>Returns the settings that record one replay. Call <see cref="OnStored"/> when they are committed.</summary>
    public IEnumerable<(string Name, byte[]? Value)> SettingsFor(IReadOnlyList<RejectedWrite> writes, IReadOnlyList<ContentHash> repeated)
    {
        if (repeated.Count > 0) yield return ($"{_repeatedPrefix}{repeated[0]}", Encoding.UTF8.GetBytes(string.Join(' ', repeated)));
        if (writes.Count == 0) yield break;
        yield return ($"{_writesPrefix}{All.Count:D10}", Encoding.UTF8.GetBytes(string.Join('\n', writes.Select(ToLiteral))));
        foreach (var file in writes.Select(write => write.Item).OfType<Literal>().SelectMany(FilesIn).Distinct())
            yield return (RefusedReferences.MarkerOf(file), []);
    }

    public void OnStored(IReadOnlyList<RejectedWrite> writes)
    {
        if (_all is not null && writes.Count > 0) _all = [.. _all, .. writes];
        _repeated = null;
    }

    /// <summary>Deletes all refused writes.</summary>
    /// <exception cref="JournalException">The store is full.</exception>
    public void Dismiss()
    {
        if (All.Count == 0) return;
        var removals = journal.Settings(_writesPrefix).Select(setting => (setting.Key, (byte[]?)null));
        ((IReplacingJournal)journal).Replace(LogReplacement.OfSettings(removals));
        _all = [];
    }

    /// <summary>Returns the ids of the attachments and previews that a value refers to.</summary>
    public static IEnumerable<ContentHash> FilesIn(Literal value) =>
        Attachment.FindIn(value).SelectMany(file => new[] { file, file.Preview }).OfType<Attachment>().Select(file => file.Id);

    private static Literal ToLiteral(RejectedWrite write) =>
        write.Item is null ? new Literal.Array(write.Key, write.Reason) : new Literal.Array(write.Key, write.Reason, write.Item);

    private static List<RejectedWrite> Parse(ReadOnlySpan<byte> lines)
    {
        var writes = new List<RejectedWrite>();
        foreach (var line in lines.Split((byte)'\n'))
        {
            var parts = ((Literal.Array)LiteralReader.ReadTrusted(lines[line])).Items;
            writes.Add(new(((Literal.String)parts[0]).Value, parts.Length > 2 ? parts[2] : null, ((Literal.String)parts[1]).Value));
        }
        return writes;
    }
}
