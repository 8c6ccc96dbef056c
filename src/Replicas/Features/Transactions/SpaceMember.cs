using System.Text.Json.Serialization;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Text;

namespace Hhs.Actors.Spaces;

/// <summary>An immutable reference to an object in a space, for use in conditions and operations.</summary>
/// <param name="Id">The member's id, which is the hash of the entry that added the member.</param>
/// <param name="Name">The member's display name. Two members can have the same name.</param>
/// <param name="TypeId">The id of the member's type.</param>
[JsonConverter(typeof(SpaceMemberConverter))]
public record SpaceMember(ContentHash Id, string Name, string TypeId)
{
    /// <summary>
    /// Returns a transaction condition on this member.
    /// <paramref name="kind"/> can be any kind of condition that the member's type supports, such as <c>atLeast</c> for a counter.
    /// </summary>
    public Requirement Condition(string kind, Literal argument) => Requirement.On(Id, kind, argument);

    /// <summary>Creates the subclass that matches the type id.</summary>
    internal static SpaceMember Of(ContentHash id, string name, string typeId) => typeId switch
    {
        CounterType.Id => new CounterMember(id, name),
        GrowSetType.Id => new GrowSetMember(id, name),
        LogType.Id => new LogMember(id, name),
        RecordType.Id => new RecordMember(id, name),
        RegisterType.Id => new RegisterMember(id, name),
        SequenceType.Id => new ListMember(id, name),
        SetType.Id or NativeSetType.Id => new SetMember(id, name) { TypeId = typeId },
        TextType.Id => new TextMember(id, name),
        _ => new SpaceMember(id, name, typeId),
    };
}
