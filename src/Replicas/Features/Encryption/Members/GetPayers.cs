using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>A relay's query for the devices whose quota a private object may count against, instead of a key that is no member.</summary>
/// <remarks>
/// The response is an array of key ids, the highest right first. It is empty if the present payer is a member.
/// Only devices that have written here are listed, because a manager can add anybody's card without asking.
/// </remarks>
/// <param name="Payer">The key id that the object counts against now.</param>
internal sealed record GetPayers(string Payer) : IObjectQuery
{
    /// <inheritdoc/>
    public object Answer(ReplicatedObject target, DagVersion at)
    {
        if (target is not PrivateObject obj) return MemberMessages.NotPrivate;
        var judge = obj.JudgeFrom(at);
        if (judge.Of(Payer, at) >= Right.Read) return Array.Empty<string>();
        var authors = obj.Scope.TagsWithKey(PrivateTags.Author).Select(tag => tag.Value).Distinct();
        var payers = from device in authors.Where(obj.HasDevice)
                     let right = judge.Of(device, at)
                     where right >= Right.Read
                     orderby right descending
                     select device;
        return payers.Take(PayersMax).ToArray();
    }

    private const int PayersMax = 256;
}
