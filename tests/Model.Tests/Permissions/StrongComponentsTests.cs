namespace Hhs.Model.Tests.Types.Capabilities;

public sealed class StrongComponentsTests
{
    [Fact]
    public void Strongly_connected_components_group_mutually_reachable_nodes_in_dependency_order()
    {
        for (int seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            int count = random.Next(1, 12);
            int[][] links = [.. Enumerable.Range(0, count).Select(_ => Enumerable.Range(0, random.Next(4)).Select(_ => random.Next(-1, count)).ToArray())];
            var reached = Enumerable.Range(0, count).Select(node => Reached(links, node)).ToArray();
            var components = StrongComponents.Of(count, node => links[node]);
            Assert.Equal(Enumerable.Range(0, count), components.SelectMany(component => component).Order());
            for (int i = 0; i < components.Count; i++)
            {
                foreach (int node in components[i])
                {
                    Assert.Equal(components[i].Order(), Enumerable.Range(0, count).Where(other => reached[node].Contains(other) && reached[other].Contains(node)));
                    Assert.All(links[node].Where(link => link >= 0), link => Assert.Contains(components[..(i + 1)], component => component.Contains(link)));
                }
            }
        }
    }

    private static HashSet<int> Reached(int[][] links, int from)
    {
        var reached = new HashSet<int>();
        var open = new Stack<int>([from]);
        while (open.TryPop(out int node))
        {
            if (!reached.Add(node)) continue;
            foreach (int link in links[node].Where(link => link >= 0)) open.Push(link);
        }
        return reached;
    }
}
