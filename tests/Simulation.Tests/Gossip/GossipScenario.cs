using Hhs.Protocols.Sync;

namespace Hhs.Simulation.Tests.Gossip;

/// <summary>The steps that the tests of gossip share.</summary>
internal static class GossipScenario
{
    /// <summary>A swarm in which one node of ten will deceive, and the others are connected without it.</summary>
    internal static GossipRun Deceived(SyncSettings settings, int nodes, List<(int, int)> links)
    {
        var random = new Random(5);
        var deceitful = Enumerable.Range(0, nodes).Where(_ => random.Next(10) == 0).ToHashSet();
        return new GossipRun(seed: 2, settings, nodes, links, deceitful.Contains);
    }

    internal static GossipFigures Series(GossipRun run, int changes, double apart)
    {
        for (int i = 0; i < changes; i++)
        {
            run.Write();
            run.Pass(apart);
        }
        run.Pass(10);
        return run.Measure();
    }
}
