using Hhs.Protocols.Bounds;

namespace Hhs.Protocols.Sync;

/// <summary>Budget for one peer's useless work: entries that are refused or here already, walks through our history. A tenth of a core.</summary>
/// <remarks>Reckoned by what it takes on a slow machine, not measured, so that a machine's behaviour can be repeated.</remarks>
internal sealed class VainWork
{
    private readonly Pace _pace = new(Credit);

    /// <summary>Until when the work so far is paid for.</summary>
    public TimeSpan PaidAt => _pace.NextAt;

    /// <summary>Whether nothing more is done for the peer that may be in vain.</summary>
    public bool IsOverdrawn(TimeSpan now) => _pace.IsOverdrawn(now);

    public void Spend(TimeSpan work, TimeSpan now) => _pace.Spend(10 * work, now);

    /// <summary>What reading so many bytes of text takes.</summary>
    public static TimeSpan Reading(long bytes) => TimeSpan.FromMicroseconds(bytes * 0.03);

    /// <summary>What walking over so many entries takes.</summary>
    public static TimeSpan Walking(int entries) => TimeSpan.FromMicroseconds(entries * 0.4);

    /// <summary>What judging a signed entry takes.</summary>
    public static readonly TimeSpan Verdict = TimeSpan.FromMicroseconds(100);

    private static readonly TimeSpan Credit = TimeSpan.FromSeconds(2);
}
