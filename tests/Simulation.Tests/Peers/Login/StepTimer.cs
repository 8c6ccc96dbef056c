namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Schedules the parts of one step.</summary>
internal sealed class StepTimer(World clock, Random random)
{
    public void After(double seconds, Action action) => clock.After(TimeSpan.FromSeconds(seconds), action);

    public void Soon(Action action) => clock.After(TimeSpan.FromMilliseconds(random.Next(300)), action);

    /// <summary>Switches a fault on, and after a few seconds off again.</summary>
    public void Temporarily(Action<bool> setFault)
    {
        setFault(true);
        After(0.5 + (random.NextDouble() * (ServerSteps.FaultSecondsMax - 1)), () => setFault(false));
    }
}
