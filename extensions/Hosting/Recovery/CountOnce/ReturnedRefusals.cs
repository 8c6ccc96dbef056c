using System.Text;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>The writes of items that came back to a restored server after it had refused them, or an earlier write of that item and author.</summary>
/// <remarks>
/// Only these can be withdrawn. The id of a refusal is no proof, because a modified client can give a bad write the id of a saved one.
/// The lost history bounds their number.
/// </remarks>
internal sealed class ReturnedRefusals
{
    private readonly LocalObject _local;
    private readonly Dictionary<string, HashSet<ContentHash>> _entriesByItem = new(StringComparer.Ordinal);
    private readonly List<KeyValuePair<string, ReadOnlyMemory<byte>?>> _unstored = [];

    public ReturnedRefusals(LocalObject local)
    {
        _local = local;
        foreach (var (name, stored) in local.Journal.Settings(Prefix))
        {
            using var reader = new BinaryReader(new MemoryStream(stored.ToArray()), Encoding.UTF8);
            while (reader.BaseStream.Position < stored.Length) Add(reader.ReadString(), ContentHash.Parse(name.AsSpan(Prefix.Length)));
        }
    }

    private string Prefix => CheckKeys.ReturnedWrites(_local.Replica.Id);

    public bool Contains(int entry, string key) => _entriesByItem.GetValueOrDefault(key)?.Contains(_local.Replica.Log.HashOf(entry)) == true;

    /// <summary>Adds such writes among the entries of lost history, which must be in the log's order.</summary>
    public void AddFrom(IEnumerable<int> history, RefusalIndex refusals)
    {
        if (refusals.Ids.Count == 0 || _local.Replica.Object is not ReplicatedRecord record) return;
        foreach (int entry in history)
        {
            var hash = record.Scope.Log.HashOf(entry);
            string[] keys = [.. MapItems.KeysOf([.. record.FieldsOf([entry])]).Where(key => IsRefused(entry, key) || FollowsOwn(record, entry, key))];
            foreach (string key in keys) Add(key, hash);
            if (keys.Length > 0) _unstored.Add(new(Prefix + hash, ToBytes(keys)));
        }

        bool IsRefused(int entry, string key) => refusals.FindIds(key)?.Contains(WriteIds.Of(record, entry)) == true;
    }

    /// <summary>Stores the added writes. Call it before their entries are stored.</summary>
    public void Store()
    {
        if (_unstored.Count > 0) _local.Journal.PutSettings([.. _unstored]);
        _unstored.Clear();
    }

    // Returns true if the entry follows a returned refused write of the same author and item, as the redo of that write does.
    // The device's replay drops such a redo, so the server has no refusal for it.
    private bool FollowsOwn(ReplicatedRecord record, int entry, string key)
    {
        var log = record.Scope.Log;
        return _entriesByItem.GetValueOrDefault(key, [])
            .Any(hash => log.TryIndex(hash, out int earlier) && log.Precedes(earlier, entry) && record.AuthorOf(earlier) == record.AuthorOf(entry));
    }

    private void Add(string key, ContentHash entry)
    {
        _entriesByItem.TryAdd(key, []);
        _entriesByItem[key].Add(entry);
    }

    private static byte[] ToBytes(string[] keys)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes, Encoding.UTF8);
        foreach (string key in keys) writer.Write(key);
        return bytes.ToArray();
    }
}
