namespace Hhs.Protocols.Tests;

/// <summary>Sees that a machine which has just been woken does not name the same moment again: it would be woken for ever, and take a core.</summary>
internal static class WakeUps
{
    public static IReadOnlyList<SyncEffect> Checked(SyncInput input, IReadOnlyList<SyncEffect> effects)
    {
        if (input is SyncInput.TimerFired fired) Check(effects.OfType<SyncEffect.ArmTimer>().Where(armed => armed.Timer == fired.Timer).Select(armed => armed.After));
        return effects;
    }

    public static void Check(IEnumerable<TimeSpan> armed)
    {
        if (armed.Any(after => after <= TimeSpan.Zero)) throw new InvalidOperationException("a machine names a moment that has come as its next wake-up");
    }
}
