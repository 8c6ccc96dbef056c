using Hhs.Actors.Node;

namespace Hhs.Actors.Collections;

/// <summary>The object that currently has a name on this device. All collections opened by the name share it, so a join through one switches all.</summary>
internal sealed class NamedTarget(ObjectHandle first)
{
    private volatile Standing _now = new(first, new());

    /// <summary>The current object, and a token that is cancelled when the name moves to another object.</summary>
    public (ObjectHandle Object, CancellationToken Left) Now
    {
        get
        {
            var now = _now;
            return (now.Object, now.Left.Token);
        }
    }

    /// <summary>Points the name at an object. The task completes when the subscribers of the previous object have been notified.</summary>
    public Task MoveTo(ObjectHandle next)
    {
        var before = _now;
        bool isOther = next.Id != before.Object.Id;
        _now = new(next, isOther ? new() : before.Left);
        return isOther ? before.Left.CancelAsync() : Task.CompletedTask;
    }

    private sealed record Standing(ObjectHandle Object, CancellationTokenSource Left);
}
