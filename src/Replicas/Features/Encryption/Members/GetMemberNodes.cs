using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>A relay's query for the members of a private object or group, with the keys by which their devices connect.</summary>
/// <param name="Previous">The last response, if any. The same instance is repeated while the members are the same, so ordinary writes cause no search.</param>
internal sealed record GetMemberNodes(GetMemberNodes.Result? Previous) : IObjectQuery
{
    /// <summary>The present members, and the latest entries about rights.</summary>
    public sealed record Result(MemberList.Listed[] Persons, Position Rights)
    {
        /// <summary>If a group continues a space, the people who came from that space, the founder first. Otherwise it is empty.</summary>
        public string[] Migrants { get; init; } = [];
    }

    /// <inheritdoc/>
    public object Answer(ReplicatedObject target, DagVersion at)
    {
        if (target is not PrivateObject obj) return MemberMessages.NotPrivate;
        // The relay may hear of a commit before the object does, so `at` may lack the change.
        var heads = obj.Scope.Log.FrontierVersion;
        var rights = obj.Scope.Log.PositionOf(obj.JudgeFrom(heads).From);
        return Previous is { Rights.Count: > 0 } && Previous.Rights.Equals(rights) ? Previous : new Result(MemberList.Of(obj, heads).Persons, rights);
    }
}
