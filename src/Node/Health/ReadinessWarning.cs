using Hhs.Actors.Node;

namespace Hhs.Node;

/// <summary>Keeps a command that shows a running node from looking fine while that node cannot work, as on a full disk.</summary>
internal static class ReadinessWarning
{
    public static async Task WriteAsync(Report report, HhsNode node)
    {
        if (await node.WhyNotReadyAsync() is { } why) report.Warn($"this node is not ready: {why}");
    }
}
