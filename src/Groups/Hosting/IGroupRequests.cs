using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Handles one family of requests to a group.</summary>
internal interface IGroupRequests
{
    /// <summary>Returns false if the request is of another family.</summary>
    bool TryHandle(object request, object caller);

    /// <summary>Called after each step of the replica, so that waiting requests can be answered.</summary>
    void OnChanged();

    void RemoveCaller(object caller);

    void End(Reject why);
}

/// <summary>The parts of a running group that an <see cref="IGroupRequests"/> uses.</summary>
/// <param name="Replica">The group. The machine advances it after each request.</param>
/// <param name="View">The items as apps see them.</param>
/// <param name="Host">The group's object.</param>
/// <param name="Emit">Carries out an effect once all changes so far are durable.</param>
internal sealed record GroupContext(GroupReplica Replica, GroupView View, IGroupHost Host, Action<ObjectEffect> Emit)
{
    public void Answer(object caller, object message) => Emit(new ObjectEffect.Answer(caller, message));
}
