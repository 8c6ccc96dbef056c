using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>Holds the network listeners of one actor, so that all are closed when the actor stops, including listeners that are still starting.</summary>
/// <remarks>
/// Use this class only on the actor's thread. Without it, the actor would learn of a started listener only through a message.
/// If the actor stopped before reading that message, nobody would close the listener's port.
/// </remarks>
internal sealed class Listeners
{
    private readonly List<Task<ITransportListener>> _opened = [];

    /// <summary>The addresses of the listeners that have started successfully so far.</summary>
    public IReadOnlyList<Uri> Addresses => _opened.Where(o => o.IsCompletedSuccessfully).Select(o => o.Result.Address).ToArray();

    /// <summary>Starts a listener.</summary>
    /// <exception cref="TransportException">The address is in use, or does not belong to this machine. The returned task carries this exception.</exception>
    public Task<ITransportListener> Open(ITransport transport, Uri address, Action<IFrameConnection> accepted)
    {
        var opening = OpenAsync(transport, address, accepted);
        _opened.Add(opening);
        return opening;
    }

    /// <summary>Closes all listeners and waits up to the timeout, so that the addresses can be reused as soon as the actor has stopped.</summary>
    public void Close(TimeSpan timeout) => Task.WhenAll(_opened.Select(CloseAsync)).Wait(timeout);

    // A transport may throw synchronously. This wrapper moves the exception into the task.
    private static async Task<ITransportListener> OpenAsync(ITransport transport, Uri address, Action<IFrameConnection> accepted) =>
        await transport.ListenAsync(address, accepted).ConfigureAwait(false);

    private static async Task CloseAsync(Task<ITransportListener> opening)
    {
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opening.IsCompletedSuccessfully) await opening.Result.DisposeAsync().ConfigureAwait(false);
    }
}
