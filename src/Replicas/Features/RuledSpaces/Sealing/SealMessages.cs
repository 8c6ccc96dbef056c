using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>The command and the queries for the sealer of a space with rules. <see cref="SealRequests"/> passes them to <see cref="SealWriter"/>.</summary>
internal static class SealMessages
{
    /// <summary>Command that makes a device the sealer.</summary>
    /// <param name="Device">The device's key id, or an empty string for this device.</param>
    public sealed record Appoint(string Device) : IObjectCommand
    {
        /// <summary>The key of an owner's recovery phrase. It is never sent to another process.</summary>
        public MemberSecret? By { get; init; }

        /// <summary>True to refuse the appointment if this device holds entries that it cannot decrypt, and that may be seals.</summary>
        internal bool ChecksUnreadSeals { get; init; }

        /// <summary>True to make no change final if the space has other devices. The format also allows an appointment that seals its history.</summary>
        internal bool LeavesChangesUnsealed { get; init; }

        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) => CommandHelpers.Refuse(NoRules, out why);
    }

    /// <summary>Query for the sealer. The response is <see cref="Node.SealerStatus"/>.</summary>
    public sealed record GetSealer : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => NoRules;
    }

    /// <summary>Query for whether this device is the sealer, may write, and has changes to seal. The response is a <see cref="bool"/>.</summary>
    public sealed record HasBacklog : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => false;
    }

    private static readonly Reject NoRules = new(RejectCode.InvalidOperation, "only a space with rules has a sealer that can be appointed");
}
