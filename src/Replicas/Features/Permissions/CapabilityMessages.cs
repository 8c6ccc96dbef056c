using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Actors.Objects;

/// <summary>Commands and queries for a permissions object, and for the objects that it governs.</summary>
public static class CapabilityMessages
{
    /// <summary>Enrolls an identity by its public key.</summary>
    public sealed record AddIdentity(PublicKey Key) : Command
    {
        internal override Literal.Map Payload(ReplicatedCapabilities caps, DagVersion at) => CapabilityPayloads.AddIdentity(Key);
    }

    /// <summary>
    /// Creates a permission. <c>ManagedBy</c> says who may grant and revoke it: each element is the name of a permission whose holders may,
    /// or the word <c>creator</c> for the object's creators.
    /// </summary>
    public sealed record CreateCap(string CapName, IReadOnlyList<string> ManagedBy) : Command
    {
        internal override Literal.Map Payload(ReplicatedCapabilities caps, DagVersion at) => CapabilityPayloads.CreateCap(CapName, ManagedBy);

        internal override Reject? Check(ReplicatedCapabilities caps, DagVersion at) => ManagerCycles.Check(CapName, ManagedBy, caps.View(at));
    }

    /// <summary>Deletes a permission, which revokes it from all holders.</summary>
    public sealed record DeleteCap(string CapName) : Command
    {
        internal override Literal.Map Payload(ReplicatedCapabilities caps, DagVersion at) =>
            CapabilityPayloads.DeleteCap(CapName, OriginsIfNative(caps, at, CapName));
    }

    /// <summary>Grants a permission to an identity.</summary>
    public sealed record Grant(KeyId Grantee, string CapName) : Command
    {
        internal override Literal.Map Payload(ReplicatedCapabilities caps, DagVersion at) =>
            CapabilityPayloads.Grant(Grantee.ToString(), CapName, caps.View(at).SurvivingOrigins(CapName));
    }

    /// <summary>Revokes a permission from an identity. The revocation also wins over concurrent grants.</summary>
    public sealed record Revoke(KeyId Grantee, string CapName) : Command
    {
        internal override Literal.Map Payload(ReplicatedCapabilities caps, DagVersion at) =>
            CapabilityPayloads.Revoke(Grantee.ToString(), CapName, OriginsIfNative(caps, at, CapName));
    }

    /// <summary>
    /// A <see cref="Revoke"/> with extra checks, for requests from users. It fails if the key is a creator or is not enrolled.
    /// A plain revocation of such a key would be accepted, but would have no effect.
    /// </summary>
    internal sealed record RevokeKnown(KeyId Grantee, string CapName) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            if (AsCapabilities(target, out why) is not { } caps) return null;
            if (caps.IsCreator(Grantee.ToString()))
                why = new(RejectCode.InvalidOperation, $"{Grantee} is a creator, and holds every capability for ever");
            else if (!caps.View(at).IsIdentity(Grantee.ToString()))
                why = new(RejectCode.InvalidOperation, $"{Grantee} is not enrolled: check the key, or sync first if it was enrolled elsewhere");
            return why == default ? new Revoke(Grantee, CapName).Build(target, at, author, out why) : null;
        }
    }

    /// <summary>
    /// A command for an object that a permissions object governs.
    /// It records the latest locally known version of the permissions object in the governed object, so that new grants and revocations
    /// take effect there.
    /// </summary>
    public sealed record AdvanceReference : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            if (target.References is not [var reference])
                return CommandHelpers.Refuse($"object {target.Id} has no capability object", out why);
            if (!target.Scope.Foreign.TryGet(reference, out var caps))
                return CommandHelpers.Refuse($"capability object {reference} is not here yet", out why);
            var version = caps.Scope.Log.Frontier;
            if (version.Count > Limits.PrevEntryHashesMax)
            {
                string problem = $"{version.Count} entries were written concurrently in the capability object";
                string remedy = $"write there first, each write joins {Limits.PrevEntryHashesMax}";
                why = new(RejectCode.OverLimit, $"{problem}, and at most {Limits.PrevEntryHashesMax} can be named: {remedy}");
                return null;
            }
            why = default;
            var payload = CapabilityPayloads.RefAdvance(reference, version);
            return CommandHelpers.Sign(target, payload, at, author);
        }
    }

    /// <summary>A query for whether a governed object has applied the latest local version of its permissions. It returns a <see cref="bool"/>.</summary>
    /// <remarks>On a node, the object has its own copy of the permissions, which may lag. So the query waits until that copy has <c>Awaited</c>.</remarks>
    internal sealed record HasAppliedLatest(Position Awaited) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var authority = (target as GuardedObject)?.Authority ?? (target as ReplicatedSet)?.Authority;
            if (authority?.References is not [var reference]) return false;
            if (!target.Scope.Foreign.TryGet(reference, out var caps) || !caps.Scope.Log.TryVersion(Awaited, out _))
                throw new MissingDependencyException(Dependency.OnObject(reference));
            var log = caps.Scope.Log;
            return log.TryVersion(authority.RefVersion(at, at), out var applied) && log.Includes(applied, log.FrontierVersion);
        }
    }

    /// <summary>A query for whether an identity holds a permission. It returns a <see cref="bool"/>.</summary>
    public sealed record HasCapability(KeyId KeyId, string CapName) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) =>
            AsCapabilities(target, out var why) is { } caps ? caps.View(at).HasCapability(KeyId.ToString(), CapName) : why;
    }

    /// <summary>A query for all identities and permissions. It returns <see cref="CapabilityContents"/>.</summary>
    public sealed record Contents : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (AsCapabilities(target, out var why) is not { } caps) return why;
            var view = caps.View(at);
            return new CapabilityContents(
                caps.Create.Creators.Keys.Order(StringComparer.Ordinal).ToArray(), view.Identities().Order(StringComparer.Ordinal).ToArray(),
                view.Capabilities().Order(StringComparer.Ordinal).Select(cap => new CapabilityHolders(cap, view.ManagedBy(cap), view.Holders(cap))).ToArray());
        }
    }

    /// <summary>
    /// An operation on a permissions object, or on the permissions built into a space.
    /// The node's identity signs it.
    /// </summary>
    public abstract record Command : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            if (AsCapabilities(target, out why) is not { } caps) return null;
            if (Check(caps, at) is { } unsafeChange) return CommandHelpers.Refuse(unsafeChange.Detail, out why);
            var payload = Payload(caps, at);
            if (target is ReplicatedSpace space) return space.Sign(SpacePayloads.Op(SpacePayloads.Capabilities, payload), at, author);
            return caps.Sign(payload, at, author);
        }

        internal abstract Literal.Map Payload(ReplicatedCapabilities caps, DagVersion at);

        internal virtual Reject? Check(ReplicatedCapabilities caps, DagVersion at) => null;
    }

    private static IReadOnlyList<ContentHash>? OriginsIfNative(ReplicatedCapabilities caps, DagVersion at, string cap) =>
        caps.Type.IsOurs ? caps.View(at).SurvivingOrigins(cap) : null;

    private static ReplicatedCapabilities? AsCapabilities(ReplicatedObject target, out Reject why)
    {
        var caps = target as ReplicatedCapabilities ?? (target as ReplicatedSpace)?.Capabilities;
        why = caps is not null ? default : new(RejectCode.InvalidOperation, target is ReplicatedSpace
            ? $"space {target.Id} was made without capabilities"
            : $"object {target.Id} is {TypeTitles.Of(target)}, not a capability object");
        return caps;
    }
}

/// <summary>A permission, with the permissions that manage it and the key ids that currently hold it by a grant.</summary>
public sealed record CapabilityHolders(string CapName, IReadOnlyList<string> ManagedBy, IReadOnlyList<string> Holders);

/// <summary>The contents of a permissions object: the key ids of its creators and enrolled identities, and its permissions.</summary>
public sealed record CapabilityContents(IReadOnlyList<string> Creators, IReadOnlyList<string> Identities, IReadOnlyList<CapabilityHolders> Capabilities);
