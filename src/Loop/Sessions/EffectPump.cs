namespace Hhs.Loop;

/// <summary>Executes the effects of a state machine in order, even if executing an effect gives the machine another input.</summary>
/// <param name="dequeue">Dequeues the next effect; returns null if there is none.</param>
/// <param name="execute">Executes one effect.</param>
internal sealed class EffectPump<T>(Func<T?> dequeue, Action<T> execute) where T : class
{
    private bool _isExecuting;

    /// <summary>
    /// Runs <paramref name="input"/>, which passes an input to the state machine, and then executes the queued effects.
    /// If an effect calls this method again, the new effects run after those already queued.
    /// </summary>
    public void Apply(Action input)
    {
        input();
        if (_isExecuting) return;
        _isExecuting = true;
        try
        {
            while (dequeue() is { } effect) execute(effect);
        }
        finally
        {
            _isExecuting = false;
        }
    }
}
