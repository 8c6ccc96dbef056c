namespace Hhs.Groups;

/// <summary>Keeps an owner's device from losing the writes that their authors may have dropped. Other undone writes are sent again.</summary>
/// <remarks>
/// Only an owner can choose the state from which the group goes on, so these rules bind only her devices, and she can overrule them.
/// Source: docs/protocol/groups.md#dropped-writes.
/// </remarks>
internal sealed class DroppedWrites
{
    private readonly GroupLogs _logs;
    private readonly OwnKeys _own;
    private readonly GroupReader _reader;
    private readonly GroupEnvironment _environment;
    private bool _isGivenUp;

    public DroppedWrites(GroupLogs logs, OwnKeys own, GroupReader reader, GroupEnvironment environment)
    {
        (_logs, _own, _reader, _environment) = (logs, own, reader, environment);
        logs.Switched += (_, _) => OnTakeover();
        logs.Extending += decision =>
        {
            if (decision.Kind == EntryKind.Takeover) OnTakeover();
        };
    }

    /// <summary>The highest term of the takeovers that the device has declined since its start, or null.</summary>
    public long? DeclinedTerm { get; private set; }

    /// <summary>True if the device's state is from before the oldest chapter that all nodes keep.</summary>
    public bool AreMissing
    {
        get
        {
            var first = FirstKeptIn(Roster);
            if (_reader.Chapter is { } chapter) return chapter.Index < first.Index;
            return _reader.Final is not null && _logs.RosterLog.LineTo(_reader.At)?.Has(first.Id) != true;
        }
    }

    /// <summary>Returns true if this owner's device has read such writes, and the line of a winning takeover lacks them.</summary>
    public bool Declines(Roster other)
    {
        if (_own.Right < Right.Own || _isGivenUp || _reader.Chapter is not { } chapter) return false;
        if (other.Has(Retention.FirstKeptIn(Roster, _environment.Seconds(), before: chapter.End?.Number ?? int.MaxValue).Id)) return false;
        DeclinedTerm = Math.Max(DeclinedTerm ?? 0, other.Term.Number);
        return true;
    }

    /// <summary>Returns true if this is an owner's device, and only the other branch of a fork has such writes.</summary>
    public bool AreOnlyIn(Roster other) => _own.Right == Right.Own && other.Reigns[^1].Id == Roster.Reigns[^1].Id
        && !Roster.Has(FirstKeptIn(other).Id) && other.Has(FirstKeptIn(Roster).Id);

    /// <summary>Lets the device follow the takeover that it has declined, on the user's word.</summary>
    public void GiveUp() => _isGivenUp = DeclinedTerm is not null;

    private Roster Roster => _logs.Roster;

    private Chapter FirstKeptIn(Roster line) => Retention.FirstKeptIn(line, _environment.Seconds());

    private void OnTakeover() => (DeclinedTerm, _isGivenUp) = (null, false);
}
