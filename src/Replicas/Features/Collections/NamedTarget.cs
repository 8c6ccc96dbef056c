using Hhs.Actors.Node;

namespace Hhs.Actors.Collections;

/// <summary>The object that a name stands for at a node, for all collections that were opened by it: who joins by one joins by all.</summary>
internal sealed class NamedTarget(ObjectHandle first)
{
    private volatile Standing _now = new(first, new());

    /// <summary>The object, and what is cancelled when the name goes to another.</summary>
    public (ObjectHandle Object, CancellationToken Left) Now
    {
        get
        {
            var now = _now;
            return (now.Object, now.Left.Token);
        }
    }

    /// <summary>Has the name stand for an object; done when whoever listens to another has been told.</summary>
    public Task MoveTo(ObjectHandle next)
    {
        var before = _now;
        bool isOther = next.Id != before.Object.Id;
        _now = new(next, isOther ? new() : before.Left);
        return isOther ? before.Left.CancelAsync() : Task.CompletedTask;
    }

    private sealed record Standing(ObjectHandle Object, CancellationTokenSource Left);
}
