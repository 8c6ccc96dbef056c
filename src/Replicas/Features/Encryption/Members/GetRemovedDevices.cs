using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>A relay's query for the devices that have lost their access to a private object. The response is a <see cref="Result"/>.</summary>
/// <remarks>Only devices that have joined or written are listed, because a manager can add and remove anybody's card without asking.</remarks>
/// <param name="Keys">The key ids to check.</param>
/// <param name="Previous">The last response, if any. It is repeated while the rights are the same, so ordinary writes cause no search.</param>
internal sealed record GetRemovedDevices(string[] Keys, GetRemovedDevices.Result? Previous) : IObjectQuery
{
    /// <summary>The key ids of the removed devices and of those with access, and the latest entries about rights.</summary>
    public sealed record Result(string[] Devices, string[] Members, Position Rights);

    /// <inheritdoc/>
    public object Answer(ReplicatedObject target, DagVersion at)
    {
        if (target is not PrivateObject obj) return MemberMessages.NotPrivate;
        // An empty object has no files, so its members do not count. Joining a collection by name leaves such an object behind.
        if (obj.Scope.Log.Count == 1) return new Result([], [], Position.Empty);
        // The relay may hear of a commit before the object does, so `at` may lack the removal.
        var heads = obj.Scope.Log.FrontierVersion;
        var judge = obj.JudgeFrom(heads);
        var rights = obj.Scope.Log.PositionOf(judge.From);
        if (Previous is { Rights.Count: > 0 } && Previous.Rights.Equals(rights)) return Previous;
        var removed = from device in Keys
                      where obj.HasDevice(device) && judge.Of(device, heads) < Right.Read
                      where obj.EntriesTagged(heads, PrivateTags.Author, device).Count > 0
                      select device;
        var members = Keys.Where(device => obj.HasDevice(device) && judge.Of(device, heads) >= Right.Read);
        return new Result([.. removed], [.. members], rights);
    }
}
