namespace Hhs.Model;

/// <summary>Finds the end of one edge, left or right, of any subtree of a growing tree, in constant time.</summary>
/// <remarks>
/// An edge follows each node's outermost child, so the edges split the tree into paths. A new outermost child cuts its parent's path in two.
/// Only the shorter part is relabelled, so all cuts of a tree with n nodes take O(n log n) steps.
/// </remarks>
internal sealed class EdgePaths
{
    private readonly List<int> _above = [], _below = [];   // Each node's neighbours on its path, or -1.
    private readonly List<int> _pathOf = [];
    private readonly List<int> _endOfPath = [];

    /// <summary>Returns the last node on the edge that begins at a node.</summary>
    public int EndOf(int node) => node < _pathOf.Count ? _endOfPath[_pathOf[node]] : node;

    /// <summary>Makes a node without children the outermost child of a node with a lower number.</summary>
    public void Attach(int parent, int child)
    {
        while (_pathOf.Count <= child) AddNode();
        // The child's own path becomes free, and a cut needs one.
        if (_below[parent] >= 0) CutBelow(parent, freePath: _pathOf[child]);
        (_below[parent], _above[child]) = (child, parent);
        _pathOf[child] = _pathOf[parent];
        _endOfPath[_pathOf[parent]] = child;
    }

    private void AddNode()
    {
        int node = _pathOf.Count;
        _above.Add(-1);
        _below.Add(-1);
        _pathOf.Add(node);
        _endOfPath.Add(node);
    }

    private void CutBelow(int parent, int freePath)
    {
        int former = _below[parent];
        _above[former] = -1;
        _endOfPath[freePath] = EndOf(former);
        int up = parent, down = former;
        while (up >= 0 && down >= 0) (up, down) = (_above[up], _below[down]);
        var (start, next) = up < 0 ? (parent, _above) : (former, _below);
        for (int node = start; node >= 0; node = next[node]) _pathOf[node] = freePath;
    }
}
