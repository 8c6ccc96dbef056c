namespace Hhs.Peer.Sessions;

/// <summary>Guard of the order of a machine's effects, where carrying one out can give the machine its next input.</summary>
/// <param name="take">Takes the next effect; null if none waits.</param>
/// <param name="carryOut">Carries one out.</param>
internal sealed class EffectPump<T>(Func<T?> take, Action<T> carryOut) where T : class
{
    private bool _isCarryingOut;

    /// <summary>Gives the machine an input. Effects that come up meanwhile have their turn after those that are there already.</summary>
    public void Do(Action input)
    {
        input();
        if (_isCarryingOut) return;
        _isCarryingOut = true;
        try
        {
            while (take() is { } effect) carryOut(effect);
        }
        finally
        {
            _isCarryingOut = false;
        }
    }
}
