using System.Text;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>Collects the refusals of one round, in parts that each fit into a setting of the store and into a message of a cluster.</summary>
/// <param name="isKeyRetired">True if the author's key may no longer write. One part is enough then, because the device gives up all its entries.</param>
internal sealed class RoundBuilder(bool isKeyRetired)
{
    private readonly List<List<EntryRefusal>> _parts = [];
    private readonly Dictionary<ContentHash, Entry> _entries = [];
    private int _lastPartBytes;

    /// <summary>The refused entries, by their hashes.</summary>
    public IReadOnlyDictionary<ContentHash, Entry> Entries => _entries;

    /// <summary>True if the round takes no more refusals. The device writes the omitted items again, so a later round refuses them.</summary>
    public bool IsFull { get; private set; }

    public void Add(Entry entry, IReadOnlyList<ItemRefusal> refusals)
    {
        // The device gives the reason of the first refusal to all items of a transaction.
        if (entry.Payload is Literal.Map payload && ItemTransaction.IsTransaction(payload)) refusals = [.. refusals.Take(1)];
        var added = new List<EntryRefusal>();
        int bytes = 0;
        foreach (var item in refusals.DistinctBy(refusal => refusal.Key))
        {
            var (key, reason) = item;
            var refusal = new EntryRefusal(entry.Hash, key.Length <= TextLengthMax ? key : "", reason[..Math.Min(reason.Length, TextLengthMax)]);
            added.Add(refusal with { Detail = item.Detail });
            if (item.Detail is { } detail) bytes += ContentHash.TextLength + Encoding.UTF8.GetByteCount(detail.ToString());
            bytes += ContentHash.TextLength + Encoding.UTF8.GetByteCount(refusal.Key) + Encoding.UTF8.GetByteCount(refusal.Reason);
            IsFull = bytes >= PartBytesMax;
            if (IsFull) break;
        }
        if (_parts.Count == 0 || _lastPartBytes + bytes > PartBytesMax)
        {
            _parts.Add([]);
            _lastPartBytes = 0;
        }
        _parts[^1].AddRange(added);
        _lastPartBytes += bytes;
        _entries.Add(entry.Hash, entry);
        IsFull |= _parts.Count > (isKeyRetired ? 1 : PartsMax);
    }

    /// <summary>Returns the parts, oldest entries first.</summary>
    public RefusalRound[] Build() => [.. _parts.Select((part, index) => new RefusalRound(part, isKeyRetired) { HasMore = index < _parts.Count - 1 })];

    private const int TextLengthMax = 1_024;
    private const int PartBytesMax = 48 << 10;
    private const int PartsMax = 48;   // A device takes 65,536 refusals at a time.
}
