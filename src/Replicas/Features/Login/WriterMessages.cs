using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Conditions;

namespace Hhs.Actors.Objects;

/// <summary>Questions about a writer in the objects of an app with a login. Each answers <see cref="bool"/>.</summary>
internal static class WriterMessages
{
    /// <summary>Whether a key may write, by the permissions that count for the object. Without permissions every key may.</summary>
    public sealed record MayWrite(KeyId Key) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) => target is not GuardedObject { Authority: { } authority }
            || authority.HoldsCondition(Literal.Map.Of(("keyId", $"{Key}"), ("capability", Permission)))!.Evaluate(at, at) is ConditionOutcome.Holds;
    }

    /// <summary>Whether a permissions object has enrolled a key.</summary>
    public sealed record IsEnrolled(KeyId Key) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) => ((ReplicatedCapabilities)target).View(at).IsIdentity($"{Key}");
    }

    public const string Permission = "write";
}
