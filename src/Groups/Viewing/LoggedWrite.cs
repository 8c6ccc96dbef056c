using Hhs.Model.Types.Space;

namespace Hhs.Groups;

/// <summary>A write as an entry of one <see cref="ViewLog"/>.</summary>
internal sealed class LoggedWrite(KnownWrite known, int number, MapNames maps)
{
    public KnownWrite Known { get; set; } = known;

    /// <summary>The entry's number in the log.</summary>
    public int Number => number;

    public SpaceEntry Entry => field ??= GroupTransactions.Parse(Known.Write.Transaction, name => maps[name]);

    /// <summary>The write's place and verdict in the latest order, or null if it was dropped.</summary>
    public Settled<SpaceState>? Node { get; set; }

    /// <summary>The write's place among the pending writes, or null.</summary>
    public LinkedListNode<LoggedWrite>? Pending { get; set; }

    /// <summary>The write is final in all frames from this entry number on.</summary>
    public int FinalFrom { get; set; } = int.MaxValue;

    /// <summary>The frame right after this device made the write, because callers use a write's id as a version. Otherwise null.</summary>
    public int? WrittenAt { get; set; }
}
