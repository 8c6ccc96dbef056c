namespace Hhs.Model;

/// <summary>
/// Finds the strongly connected components of a graph with Tarjan's algorithm. It uses no recursion, because a peer can create long chains.
/// </summary>
internal static class StrongComponents
{
    /// <summary>Returns the components. Each component comes after the components that it has edges to.</summary>
    /// <param name="count">The number of nodes, which are numbered from 0.</param>
    /// <param name="edges">Returns the targets of a node's edges. Negative numbers are ignored.</param>
    public static List<List<int>> Of(int count, Func<int, IEnumerable<int>> edges)
    {
        var components = new List<List<int>>();
        // For each node, `visited` holds its number in the order of discovery (from 1, or 0 if not yet found).
        // `lowest` holds the lowest such number that it can reach on the stack.
        int[] visited = new int[count], lowest = new int[count];
        bool[] isOnStack = new bool[count];                           // True for each visited node that is not yet assigned to a finished component.
        var path = new Stack<(int Node, IEnumerator<int> Links)>();
        var stack = new Stack<int>();
        int visits = 0;
        for (int root = 0; root < count; root++)
        {
            if (visited[root] == 0) Enter(root);
            while (path.TryPeek(out var at))
            {
                if (at.Links.MoveNext())
                {
                    int next = at.Links.Current;
                    if (next < 0) continue;
                    if (visited[next] == 0) Enter(next);
                    else if (isOnStack[next]) lowest[at.Node] = Math.Min(lowest[at.Node], visited[next]);
                    continue;
                }
                path.Pop();
                at.Links.Dispose();
                if (path.TryPeek(out var parent)) lowest[parent.Node] = Math.Min(lowest[parent.Node], lowest[at.Node]);
                if (lowest[at.Node] == visited[at.Node]) components.Add(Close(at.Node));
            }
        }
        return components;

        void Enter(int node)
        {
            visited[node] = lowest[node] = ++visits;
            isOnStack[node] = true;
            path.Push((node, edges(node).GetEnumerator()));
            stack.Push(node);
        }

        List<int> Close(int root)
        {
            var component = new List<int>();
            int node;
            do
            {
                component.Add(node = stack.Pop());
                isOnStack[node] = false;
            }
            while (node != root);
            return component;
        }
    }
}
