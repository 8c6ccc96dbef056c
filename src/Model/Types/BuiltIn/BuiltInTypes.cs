using System.Text.Json.Serialization;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Types;

// Add each new built-in type to both lists in this file: the BuiltIn registry, and the JsonDerivedType attributes of ObjectDelta.
// Only this file names all types, so that the types' own files need not refer to each other.
public sealed partial class TypeRegistry
{
    /// <summary>A registry of all data types that this library provides.</summary>
    public static TypeRegistry BuiltIn { get; } = new(
        new SetType(), CapabilityType.Original, CapabilityType.Ours,
        new CounterType(), new GrowSetType(), new LogType(), new NativeSetType(), new RecordType(), new RegisterType(), new PrivateType(), new SequenceType(),
            new SpaceType(), new TextType(), new AttachmentType(), new GroupType());

    /// <summary>Returns the type with an id if a private object can contain it, and otherwise null.</summary>
    internal IReplicatedType? FindPrivate(string typeId)
    {
        if (typeId == Retired?.TypeId) return Retired;
        return !RuleSet.IsTypeScriptType(typeId) && TryGet(typeId, out var type) && type.CanBeNested ? type : null;
    }
}

[JsonDerivedType(typeof(CapabilityDelta), "capabilities")]
[JsonDerivedType(typeof(CounterDelta), "counter")]
[JsonDerivedType(typeof(GrowSetDelta), "growSet")]
[JsonDerivedType(typeof(LogDelta), "log")]
[JsonDerivedType(typeof(OpaqueDelta), "opaque")]
[JsonDerivedType(typeof(RecordDelta), "record")]
[JsonDerivedType(typeof(RegisterDelta), "register")]
[JsonDerivedType(typeof(SequenceDelta), "list")]
[JsonDerivedType(typeof(SetDelta), "set")]
[JsonDerivedType(typeof(SpaceDelta), "space")]
[JsonDerivedType(typeof(TextDelta), "text")]
public abstract partial record ObjectDelta;
