using Akka.Actor;

namespace Hhs.Cluster;

/// <summary>Shutdown reason of a node that is incompatible with an older member of the cluster.</summary>
internal sealed class UnlikeMemberReason(string text) : CoordinatedShutdown.Reason
{
    /// <summary>A description that names the other member, the property that differs, and both values.</summary>
    public string Text => text;

    /// <inheritdoc/>
    public override int ExitCode => 1;
}
