using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>A relay's query for the devices that have lost their access to a private object. The response is a <see cref="Result"/>.</summary>
/// <remarks>Only devices that have joined or written are listed, because a manager can add and remove anybody's card without asking.</remarks>
/// <param name="Keys">The key ids to check.</param>
/// <param name="Previous">The last response, if any. It is repeated while the rights are the same, so ordinary writes cause no search.</param>
internal sealed record GetRemovedDevices(string[] Keys, GetRemovedDevices.Result? Previous) : IObjectQuery
{
    /// <summary>The key ids of the removed devices, and the latest entries about rights.</summary>
    public sealed record Result(string[] Devices, Position Rights);

    /// <inheritdoc/>
    public object Answer(ReplicatedObject target, DagVersion at)
    {
        if (target is not SealedObject obj) return MemberMessages.NotPrivate;
        // The relay may hear of a commit before the object does, so `at` may lack the removal.
        var heads = obj.Scope.Log.FrontierVersion;
        var judge = obj.JudgeFrom(heads);
        var rights = obj.Scope.Log.PositionOf(judge.From);
        if (Previous is not null && Previous.Rights.Equals(rights)) return Previous;
        var removed = from device in Keys
                      where obj.HasDevice(device) && judge.Of(device, heads) < Right.Read
                      where obj.EntriesTagged(heads, SealedTags.Author, device).Count > 0
                      select device;
        return new Result([.. removed], rights);
    }
}
