using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Stores the line that this node follows. A record is a block, which replaces the earlier records with its number or a higher one.</summary>
/// <remarks>So the log itself says which line is the node's, and lines that a takeover has ended stay readable.</remarks>
internal sealed class RosterLog
{
    private readonly IGroupStore _store;
    private readonly Dictionary<ContentHash, GroupEntry> _seals = [];
    private readonly List<int> _positions = [];   // The record of each seal of the line, from number 1.

    /// <param name="store">The group's logs.</param>
    /// <param name="create">The group's first entry.</param>
    /// <param name="founding">The decision about that entry.</param>
    public RosterLog(IGroupStore store, GroupEntry create, JudgedSeal founding)
    {
        (_store, Create, Group) = (store, create, founding.Id);
        Roster.Apply(founding);
    }

    public ContentHash Group { get; }

    public GroupEntry Create { get; }

    /// <summary>The present line. A change of lines replaces the instance.</summary>
    public Roster Roster { get; private set; } = new();

    /// <summary>The number of records that <see cref="Roster"/> reflects.</summary>
    public int Records { get; private set; }

    /// <summary>Applies the stored records that a snapshot did not have.</summary>
    public void Load() => LoadUntil(_ => false);

    /// <summary>Returns the line up to a seal that this node once followed, or null if it has no such seal.</summary>
    public Roster? LineTo(ContentHash seal)
    {
        if (Roster.Find(seal) is { } known) return Roster.UpTo(known.Number);
        var replay = new RosterLog(_store, Create, Roster.Line[0]);
        replay.LoadUntil(head => head.Id == seal);
        return replay.Roster.Head.Id == seal ? replay.Roster : null;
    }

    /// <summary>Returns the blocks of seals that this node once followed, in their order.</summary>
    public IEnumerable<Block> BlocksOf(IEnumerable<JudgedSeal> seals)
    {
        var wanted = seals.Select(seal => seal.Id).ToHashSet();
        var stored = Enumerable.Range(0, Records).TakeWhile(_ => wanted.Count > 0).Select(position => Block.ReadStored(Group, _store.Read(Name, position)));
        return [.. stored.Where(block => wanted.Remove(block.Id))];
    }

    public void Append(Block block, JudgedSeal decision)
    {
        _store.Append(Name, block.Bytes);
        Apply(decision);
    }

    public ReadOnlyMemory<byte> BytesAt(int number) => _store.Read(Name, _positions[number - 1]);

    public Block BlockAt(int number) => Block.ReadStored(Group, BytesAt(number));

    /// <summary>Returns a seal that is asked for often, such as the newest. The group's first entry gives null.</summary>
    public GroupEntry? SealOf(JudgedSeal decision)
    {
        if (decision.Number == 0) return null;
        if (_seals.Count > SealsCached) _seals.Clear();
        return _seals.TryGetValue(decision.Id, out var seal) ? seal : _seals[decision.Id] = BlockAt(decision.Number).Seal;
    }

    public GroupEntry RequestAt(int number) => number == 0 ? Create : BlockAt(number).Request;

    /// <summary>Returns the card and the envelope of a device or phrase.</summary>
    public Admission AdmissionOf(Reader reader) => ((Request)RequestAt(reader.In).Body).Admissions.First(each => each.Card.ReaderId == reader.Key);

    /// <summary>Returns the box keys and the envelope of any reader.</summary>
    public (ReadOnlyMemory<byte> Boxes, ReadOnlyMemory<byte> Envelope) KeysOf(Reader reader)
    {
        if (reader.Kind == ReaderKind.Link && RequestAt(reader.In).Body is Request.Open open) return (open.Boxes, open.Envelope);
        var admission = AdmissionOf(reader);
        return (admission.Card.Boxes, admission.Envelope);
    }

    public void Save(FieldWriter writer)
    {
        writer.Int(Records).List(_positions, position => writer.Int(position));
        foreach (var decision in Roster.Line.Skip(1)) DecisionCodec.Write(writer, decision);
    }

    /// <summary>Restores a new instance. Returns false if the snapshot does not fit the store.</summary>
    public bool TryRestore(FieldReader reader)
    {
        Records = reader.Int();
        _positions.AddRange(reader.List(reader.Int));
        for (int number = 1; number <= _positions.Count; number++) Roster.Apply(DecisionCodec.Read(reader, number));
        return Records <= _store.CountOf(Name) && (Records == 0 || BlockAt(Roster.Head.Number).Id == Roster.Head.Id);
    }

    private void LoadUntil(Predicate<JudgedSeal> isLast)
    {
        while (Records < _store.CountOf(Name) && !isLast(Roster.Head))
        {
            var block = Block.ReadStored(Group, _store.Read(Name, Records));
            CutBefore(((LineSeal)block.Seal.Body).Number);
            var ruling = RosterJudge.JudgeBlock(Roster, block);
            Apply(ruling.JudgedSeal ?? throw new InvalidDataException($"a stored seal of a group is invalid: {ruling.Why.Detail}"));
        }
    }

    private void Apply(JudgedSeal decision)
    {
        CutBefore(decision.Number);
        _positions.Add(Records++);
        Roster.Apply(decision);
    }

    private void CutBefore(int number)
    {
        if (number > Roster.Head.Number) return;
        Roster = Roster.UpTo(number - 1);
        _positions.RemoveRange(number - 1, _positions.Count - number + 1);
    }

    /// <summary>The name of the log in the store.</summary>
    public const string Name = "roster";

    private const int SealsCached = 8;
}
