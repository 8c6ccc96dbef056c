using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Keeps the local names of the app's collections over all turns, and follows the joins of other tabs.</summary>
internal sealed class TabNames(TabObjectHost host)
{
    private readonly ConcurrentDictionary<string, BoundName> _names = new(StringComparer.Ordinal);

    /// <summary>Returns the bindings for the peer of one turn.</summary>
    public NameBindings For(TabTurn turn) => new TurnBindings(this, turn.Ended);

    /// <summary>Moves the streams of the names that another tab has given to other objects.</summary>
    public void OnTurnStarted(TabTurn turn)
    {
        var stored = new LocalNames(turn.Journal);
        foreach (var (name, bound) in _names)
        {
            if (stored.TryFind(name, out var id) && id != bound.Binding.Current.Object.Id) _ = OpenQuietlyAsync(turn, name);
        }
    }

    // After a failure, the next call opens the name again, and gets the error.
    private static async Task OpenQuietlyAsync(TabTurn turn, string name) =>
        await ((Task)turn.Peer.Device.TryOpenAsync(name)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private (NameBinding Binding, Task Notified) Bind(string name, ObjectHandle found, CancellationToken turnEnded)
    {
        // Late work of an ended turn must not move the name back.
        ObjectDisposedException.ThrowIf(turnEnded.IsCancellationRequested, typeof(HhsPeer));
        var handle = host.Adopt(found);
        var bound = _names.GetOrAdd(name, _ => new(handle));
        bound.TurnEnded = turnEnded;
        return (bound.Binding, bound.Binding.MoveToAsync(handle));
    }

    // A name is opened again in each turn. Otherwise a write could go to an object that has lost the name.
    private sealed class BoundName
    {
        public BoundName(ObjectHandle first) => Binding = new(first) { IsClosed = () => TurnEnded.IsCancellationRequested };

        public NameBinding Binding { get; }

        public CancellationToken TurnEnded { get; set; }
    }

    private sealed class TurnBindings(TabNames names, CancellationToken turnEnded) : NameBindings
    {
        public override (NameBinding Binding, Task Notified) Bind(string name, ObjectHandle found) => names.Bind(name, found, turnEnded);
    }
}
