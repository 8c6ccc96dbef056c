namespace Hhs.Peer.Sessions;

/// <summary>Executes the effects of a state machine in order, even if executing an effect gives the machine another input.</summary>
/// <param name="take">Dequeues the next effect; returns null if there is none.</param>
/// <param name="carryOut">Executes one effect.</param>
internal sealed class EffectPump<T>(Func<T?> take, Action<T> carryOut) where T : class
{
    private bool _isCarryingOut;

    /// <summary>
    /// Gives the machine an input, and executes its effects. In a nested call, the new effects run after the effects that are already queued.
    /// </summary>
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
