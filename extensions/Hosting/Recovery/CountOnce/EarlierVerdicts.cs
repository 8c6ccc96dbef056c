using System.Runtime.CompilerServices;
using System.Text;
using Hhs.Login;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Recognizes a write that the server has already judged in another entry, so that its verdict stays the same.</summary>
/// <remarks>
/// <para>
/// A device that is restored from a backup replays its unsaved writes a second time. The new entries can have other predecessors
/// or another signing key, and so other hashes. But each keeps the id of its write: see <see cref="WriteIds"/>.
/// </para>
/// <para>
/// Refusals are stored by the device's key, which stays the same when a signing key is retired. There is one setting for each round
/// of the <see cref="RefusalStore"/>, whose limit therefore bounds them too. Accepted writes need no record, because the log has them.
/// </para>
/// </remarks>
/// <param name="local">The object.</param>
internal sealed class EarlierVerdicts(LocalObject local)
{
    // For each device, the refusals by write id and item key.
    private readonly Dictionary<KeyId, Dictionary<(string WriteId, string Key), ItemRefusal>> _reasons = [];

    /// <summary>The index of the log by write id.</summary>
    public AcceptedReplays Accepted => field ??= new(local.Replica.Object!);

    /// <summary>The refusals of all devices. Only a repair needs them, so they are loaded at the first use.</summary>
    public RefusalIndex Refused => Indexes.GetValue(local, LoadIndex);

    /// <summary>The refused writes that have come back after a restore.</summary>
    public ReturnedRefusals Returned => Returns.GetValue(local, static target => new(target));

    /// <summary>Returns the proposal with the refusals that follow from earlier verdicts, or unchanged if there are none.</summary>
    /// <exception cref="InvalidOperationException">The entry repeats a write that is admitted, but not stored yet.</exception>
    public ProposedWrite ApplyTo(ProposedWrite proposal, Entry entry, KeyId device)
    {
        if (FindSaved(entry) is { } saved) return new([], [new("", AlreadySaved.ReasonFor(saved))]);
        var reasons = ReasonsOf(device);
        if (reasons.Count == 0) return proposal;
        string writeId = WriteIdOf(entry);
        var refusals = new List<ItemRefusal>();
        foreach (string key in HasItemKeys ? proposal.Changes.Select(change => change.Key) : [""])
        {
            if (reasons.TryGetValue((writeId, key), out var refusal)) refusals.Add(refusal);
        }
        return proposal with { Refusals = [.. refusals, .. proposal.Refusals] };
    }

    /// <summary>Stores the refusals of a round by the ids of their writes. They are durable when the call returns.</summary>
    /// <param name="device">The device that has offered the entries.</param>
    /// <param name="parts">The parts of the round.</param>
    /// <param name="entries">The entries that the round names, by their hashes.</param>
    public void Add(KeyId device, IReadOnlyList<RefusalRound> parts, IReadOnlyDictionary<ContentHash, Entry> entries)
    {
        if (parts[0].IsKeyRetired) return;   // The device may repeat these writes with its next key.
        var settings = new List<KeyValuePair<string, ReadOnlyMemory<byte>?>>();
        foreach (var part in parts)
        {
            byte[] stored = ToBytes(part, entries);
            // The refusals go into memory before the store, because a call of the store that throws may have stored them all the same.
            ReadInto(ReasonsOf(device), stored);
            if (Indexes.TryGetValue(local, out var index)) AddTo(index, stored);
            settings.Add(new(PrefixOf(device) + part.Root, stored));
        }
        local.Journal.PutSettings(settings);
    }

    /// <summary>Returns those entries of the log whose writes the server has refused to any device.</summary>
    public IEnumerable<int> FindRefused(IEnumerable<int> entries)
    {
        var ids = Refused.Ids;
        var scope = local.Replica.Object!.Scope;
        return ids.Count == 0 ? [] : entries.Where(entry => ids.Contains(WriteIdOf(scope.PayloadOf(entry), scope.Log.HashOf(entry))));
    }

    private static RefusalIndex LoadIndex(LocalObject target)
    {
        var index = new RefusalIndex();
        foreach (var (_, stored) in target.Journal.Settings(CheckKeys.RefusedWrites(target.Replica.Id))) AddTo(index, stored.ToArray());
        return index;
    }

    private static void AddTo(RefusalIndex index, byte[] stored)
    {
        var reasons = new Dictionary<(string, string), ItemRefusal>();
        ReadInto(reasons, stored);
        foreach (var ((writeId, _), refusal) in reasons) index.Add(writeId, refusal);
    }

    private byte[] ToBytes(RefusalRound part, IReadOnlyDictionary<ContentHash, Entry> entries)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes, Encoding.UTF8);
        foreach (var refusal in part.Refusals)
        {
            Write(WriteIdOf(entries[refusal.Entry]), HasItemKeys ? refusal.Key : "", refusal.Reason);
            if (refusal.Detail is { } detail) Write(NoWrite, "", detail.ToString());
        }
        return bytes.ToArray();

        void Write(string writeId, string key, string text)
        {
            writer.Write(writeId);
            writer.Write(key);
            writer.Write(text);
        }
    }

    // In a map or list, the other items of a partly refused write come again under the same id. Any other write is refused whole.
    private bool HasItemKeys => local.Replica.Object is ReplicatedRecord;

    private ContentHash? FindSaved(Entry entry)
    {
        if (Accepted.Find(entry) is not { } saved) return null;
        // A refusal is permanent, so it must not rely on an entry that a crash could still lose.
        return local.Durable.Contains(saved) ? saved : throw new InvalidOperationException("another copy of the write is being stored");
    }

    private string WriteIdOf(Entry entry) => WriteIdOf((Literal.Map)entry.Payload, entry.Hash);

    private string WriteIdOf(Literal.Map payload, ContentHash entry) =>
        local.Replica.Object is ReplicatedSpace ? WriteIds.OfTransaction(payload, entry) : WriteIds.Of(payload, entry);

    private Dictionary<(string, string), ItemRefusal> ReasonsOf(KeyId device)
    {
        if (_reasons.TryGetValue(device, out var reasons)) return reasons;
        reasons = [];
        foreach (var (_, stored) in local.Journal.Settings(PrefixOf(device))) ReadInto(reasons, stored.ToArray());
        return _reasons[device] = reasons;
    }

    private static void ReadInto(Dictionary<(string, string), ItemRefusal> reasons, byte[] stored)
    {
        using var reader = new BinaryReader(new MemoryStream(stored), Encoding.UTF8);
        (string, string)? added = null;
        while (reader.BaseStream.Position < stored.Length)
        {
            var (writeId, key, text) = (reader.ReadString(), reader.ReadString(), reader.ReadString());
            if (writeId != NoWrite) added = reasons.TryAdd((writeId, key), new(key, text)) ? (writeId, key) : null;
            else if (added is { } last) reasons[last] = reasons[last] with { Detail = RefusalDetail.In(text) };
        }
    }

    private string PrefixOf(KeyId device) => $"{CheckKeys.RefusedWrites(local.Replica.Id)}{device}/";

    // An object has several instances of this class, and the repairs of each must see the new refusals.
    private static readonly ConditionalWeakTable<LocalObject, RefusalIndex> Indexes = [];
    private static readonly ConditionalWeakTable<LocalObject, ReturnedRefusals> Returns = [];

    // A detail follows its refusal under an id that no write has, so that earlier releases never find it.
    private const string NoWrite = "";
}
