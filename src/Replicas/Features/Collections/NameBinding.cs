using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// Tracks which replicated object a local name currently refers to. All collections that were opened by that name share this binding.
/// So when one of them joins another object by invitation, they all switch to that object.
/// </summary>
internal sealed class NameBinding(ObjectHandle first)
{
    private volatile CurrentObject _current = new(first, new());

    /// <summary>Returns true once the name's collection was closed on this device. It is null for a name that cannot be closed.</summary>
    public Func<bool>? IsClosed { private get; init; }

    /// <summary>True if the name must be opened again before its next use.</summary>
    public bool IsReleased => IsClosed?.Invoke() == true;

    /// <summary>The current object, and a token that is cancelled when the name moves to another object.</summary>
    public (ObjectHandle Object, CancellationToken Left) Current
    {
        get
        {
            var current = _current;
            return (current.Object, current.Left.Token);
        }
    }

    /// <summary>Points the name at an object. The task completes when the subscribers of the previous object have been notified.</summary>
    public Task MoveToAsync(ObjectHandle next)
    {
        var before = _current;
        bool isOther = next.Id != before.Object.Id;
        _current = new(next, isOther ? new() : before.Left);
        return isOther ? before.Left.CancelAsync() : Task.CompletedTask;
    }

    /// <summary>Points the name at an object without notifying the subscribers of the previous object.</summary>
    public void Redirect(ObjectHandle next) => _current = _current with { Object = next };

    private sealed record CurrentObject(ObjectHandle Object, CancellationTokenSource Left);
}
