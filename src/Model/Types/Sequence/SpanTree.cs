namespace Hhs.Model;

/// <summary>
/// A balanced tree (AVL) that keeps the positions of a list or text in order.
/// Each position has a fixed number, but its index changes with edits. The tree converts between the two in O(log n).
/// </summary>
/// <remarks>
/// <para>Each tree node holds one span. A span is a range of adjacent positions with consecutive numbers and the same visibility.
/// Spans are split and extended, but never removed.</para>
/// <para>An array maps each position to its span. A split gives the smaller half to the new node, so each array item is rewritten at most log n times.</para>
/// <para>Each node also counts the positions in its subtree. After a change of visibility, these counts are updated lazily, at the next query.</para>
/// </remarks>
internal sealed class SpanTree
{
    private Node[] _nodes = new Node[16];   // Node 0 means "no node", and all its counts are zero.
    private int[] _spanOf = new int[16];
    private int _nodeCount = 1;
    private int _root;
    private readonly List<int> _dirtySpans = [];   // The spans whose visibility changed since the counts were last updated.

    private struct Node
    {
        public int Left, Right, Parent;
        public int First, Length;
        public int Visible, Total;   // The numbers of visible positions and of all positions in the subtree.
        public sbyte Height;
        public bool IsHidden;
    }

    /// <summary>Number of positions.</summary>
    public int Count => _nodes[_root].Total;

    /// <summary>Number of positions that are shown.</summary>
    public int VisibleCount
    {
        get
        {
            UpdateCounts();
            return _nodes[_root].Visible;
        }
    }

    /// <summary>The number of tree nodes. Each node holds one span: a range of adjacent positions with the same visibility.</summary>
    public int SpanCount => _nodeCount - 1;

    /// <summary>The first position in the order, or -1 if the tree is empty.</summary>
    public int First => _root == 0 ? -1 : _nodes[Leftmost(_root)].First;

    /// <summary>Inserts new visible positions before all others.</summary>
    public void AddFirst(int first, int length)
    {
        if (_root == 0) _root = NewNode(first, length, false);
        else AttachBefore(Leftmost(_root), NewNode(first, length, false));
    }

    /// <summary>Inserts new visible positions directly after <paramref name="position"/>.</summary>
    public void AddAfter(int position, int first, int length)
    {
        int span = _spanOf[position];
        int end = _nodes[span].First + _nodes[span].Length;
        if (position != end - 1)
        {
            AttachBefore(SplitBefore(position + 1), NewNode(first, length, false));
        }
        else if (end == first && !_nodes[span].IsHidden)
        {
            // Fast path for typing: the new character extends the span of the previous character.
            AssignSpan(first, length, span);
            _nodes[span].Length += length;
            FixUp(span);
        }
        else
        {
            AttachAfter(span, NewNode(first, length, false));
        }
    }

    /// <summary>Inserts new visible positions directly before <paramref name="position"/>.</summary>
    public void AddBefore(int position, int first, int length) =>
        AttachBefore(SplitBefore(position), NewNode(first, length, false));

    /// <summary>Returns true if the position is visible.</summary>
    public bool IsVisible(int position) => !_nodes[_spanOf[position]].IsHidden;

    /// <summary>Shows or hides the positions numbered from <paramref name="from"/> up to, but excluding, <paramref name="to"/>.</summary>
    public void SetVisible(int from, int to, bool visible)
    {
        while (from < to)
        {
            int span = _spanOf[from];
            int end = Math.Min(to, _nodes[span].First + _nodes[span].Length);
            if (_nodes[span].IsHidden == visible)
            {
                span = SplitBefore(from);
                if (end < _nodes[span].First + _nodes[span].Length)
                {
                    SplitBefore(end);
                    span = _spanOf[from];
                }
                _nodes[span].IsHidden = !visible;
                _dirtySpans.Add(span);
            }
            from = end;
        }
    }

    /// <summary>Returns the position at an index, counting only visible positions.</summary>
    public int VisibleAt(int index)
    {
        UpdateCounts();
        int node = _root;
        while (true)
        {
            int left = _nodes[_nodes[node].Left].Visible;
            if (index < left)
            {
                node = _nodes[node].Left;
                continue;
            }
            index -= left;
            int own = OwnVisibleCount(node);
            if (index < own) return _nodes[node].First + index;
            index -= own;
            node = _nodes[node].Right;
        }
    }

    /// <summary>
    /// Returns the first position number after the span that contains <paramref name="position"/>.
    /// A span is a range of consecutive numbers that are adjacent in the list and have the same visibility.
    /// </summary>
    public int EndOfSpan(int position) => _nodes[_spanOf[position]].First + _nodes[_spanOf[position]].Length;

    /// <summary>Returns the number of visible positions before the given position.</summary>
    public int VisibleBefore(int position)
    {
        UpdateCounts();
        int span = _spanOf[position];
        int count = _nodes[_nodes[span].Left].Visible + (_nodes[span].IsHidden ? 0 : position - _nodes[span].First);
        for (int node = span, parent; (parent = _nodes[node].Parent) != 0; node = parent)
        {
            if (_nodes[parent].Right == node) count += _nodes[_nodes[parent].Left].Visible + OwnVisibleCount(parent);
        }
        return count;
    }

    /// <summary>Returns the number of visible and hidden positions before the given position.</summary>
    public int RankOf(int position)
    {
        int span = _spanOf[position];
        int count = _nodes[_nodes[span].Left].Total + position - _nodes[span].First;
        for (int node = span, parent; (parent = _nodes[node].Parent) != 0; node = parent)
        {
            if (_nodes[parent].Right == node) count += _nodes[_nodes[parent].Left].Total + _nodes[parent].Length;
        }
        return count;
    }

    /// <summary>Returns the next position in the order, visible or hidden, or -1 at the end.</summary>
    public int Next(int position)
    {
        int span = _spanOf[position];
        if (position + 1 < _nodes[span].First + _nodes[span].Length) return position + 1;
        int next = NextSpan(span);
        return next == 0 ? -1 : _nodes[next].First;
    }

    /// <summary>Returns the previous position in the order, visible or hidden, or -1 at the start.</summary>
    public int Previous(int position)
    {
        int span = _spanOf[position];
        if (position > _nodes[span].First) return position - 1;
        int previous = PreviousSpan(span);
        return previous == 0 ? -1 : _nodes[previous].First + _nodes[previous].Length - 1;
    }

    /// <summary>Returns the spans in order.</summary>
    public IEnumerable<(int First, int Length, bool IsShown)> Spans()
    {
        for (int node = _root == 0 ? 0 : Leftmost(_root); node != 0; node = NextSpan(node))
            yield return (_nodes[node].First, _nodes[node].Length, !_nodes[node].IsHidden);
    }

    /// <summary>Serializes the spans in order, for <see cref="TryTake"/>.</summary>
    public void WriteTo(JsonBuffer to)
    {
        RunIndex.Write(SpanCount, to);
        foreach (var (first, length, isShown) in Spans())
        {
            RunIndex.Write(first, to);
            RunIndex.Write((length << 1) | (isShown ? 0 : 1), to);
        }
    }

    /// <summary>
    /// Loads serialized spans into this empty tree. Returns false unless they cover each position below <paramref name="count"/> exactly once.
    /// </summary>
    public bool TryTake(ref ReadOnlySpan<byte> from, int count)
    {
        if (!Varint.TryTake(ref from, out int spans) || spans > count) return false;
        (_nodes, _spanOf) = (new Node[Math.Max(16, spans + 1)], new int[Math.Max(16, count)]);
        long total = 0;
        for (int node = 1; node <= spans; node++)
        {
            if (!Varint.TryTake(ref from, out int first) || !Varint.TryTake(ref from, out int code)) return false;
            int length = code >> 1;
            if (length == 0 || first > count - length || _spanOf.AsSpan(first, length).ContainsAnyExcept(0)) return false;
            _nodes[node] = new() { First = first, Length = length, IsHidden = (code & 1) != 0 };
            _spanOf.AsSpan(first, length).Fill(node);
            total += length;
        }
        _nodeCount = spans + 1;
        _root = BuildBalanced(1, spans);
        return total == count;
    }

    // Links the nodes numbered `from` to `to`, which must already be in list order, into a balanced subtree. Returns its root, the middle node.
    private int BuildBalanced(int from, int to)
    {
        if (from > to) return 0;
        int root = (from + to) >>> 1;
        (_nodes[root].Left, _nodes[root].Right) = (BuildBalanced(from, root - 1), BuildBalanced(root + 1, to));
        if (_nodes[root].Left != 0) _nodes[_nodes[root].Left].Parent = root;
        if (_nodes[root].Right != 0) _nodes[_nodes[root].Right].Parent = root;
        Update(root);
        return root;
    }

    private void UpdateCounts()
    {
        if (_dirtySpans.Count == 0) return;
        if (_dirtySpans.Count > _nodeCount / 16) UpdateCounts(_root);
        else foreach (int span in _dirtySpans) FixUp(span);
        _dirtySpans.Clear();
    }

    private void UpdateCounts(int node)
    {
        if (node == 0) return;
        UpdateCounts(_nodes[node].Left);
        UpdateCounts(_nodes[node].Right);
        Update(node);
    }

    // Returns the span that starts at the position, splitting an existing span if necessary.
    private int SplitBefore(int position)
    {
        int span = _spanOf[position];
        int first = _nodes[span].First, length = _nodes[span].Length, left = position - first;
        if (left == 0) return span;
        bool hidden = _nodes[span].IsHidden;
        if (left >= length - left)
        {
            _nodes[span].Length = left;
            FixUp(span);
            int right = NewNode(position, length - left, hidden);
            AttachAfter(span, right);
            return right;
        }
        (_nodes[span].First, _nodes[span].Length) = (position, length - left);
        FixUp(span);
        AttachBefore(span, NewNode(first, left, hidden));
        return span;
    }

    private int NewNode(int first, int length, bool hidden)
    {
        if (_nodeCount == _nodes.Length) Array.Resize(ref _nodes, _nodeCount * 2);
        int node = _nodeCount++;
        _nodes[node] = new() { First = first, Length = length, IsHidden = hidden, Height = 1, Total = length, Visible = hidden ? 0 : length };
        AssignSpan(first, length, node);
        return node;
    }

    private void AssignSpan(int first, int length, int span)
    {
        if (first + length > _spanOf.Length) Array.Resize(ref _spanOf, Math.Max(_spanOf.Length * 2, first + length));
        Array.Fill(_spanOf, span, first, length);
    }

    private void AttachAfter(int span, int node)
    {
        if (_nodes[span].Right == 0)
        {
            _nodes[span].Right = node;
            _nodes[node].Parent = span;
        }
        else
        {
            int at = Leftmost(_nodes[span].Right);
            _nodes[at].Left = node;
            _nodes[node].Parent = at;
        }
        FixUp(_nodes[node].Parent);
    }

    private void AttachBefore(int span, int node)
    {
        if (_nodes[span].Left == 0)
        {
            _nodes[span].Left = node;
            _nodes[node].Parent = span;
        }
        else
        {
            int at = Rightmost(_nodes[span].Left);
            _nodes[at].Right = node;
            _nodes[node].Parent = at;
        }
        FixUp(_nodes[node].Parent);
    }

    private int Leftmost(int node)
    {
        while (_nodes[node].Left != 0) node = _nodes[node].Left;
        return node;
    }

    private int Rightmost(int node)
    {
        while (_nodes[node].Right != 0) node = _nodes[node].Right;
        return node;
    }

    private int PreviousSpan(int node)
    {
        if (_nodes[node].Left != 0) return Rightmost(_nodes[node].Left);
        int parent = _nodes[node].Parent;
        while (parent != 0 && _nodes[parent].Left == node) (node, parent) = (parent, _nodes[parent].Parent);
        return parent;
    }

    private int NextSpan(int node)
    {
        if (_nodes[node].Right != 0) return Leftmost(_nodes[node].Right);
        int parent = _nodes[node].Parent;
        while (parent != 0 && _nodes[parent].Right == node) (node, parent) = (parent, _nodes[parent].Parent);
        return parent;
    }

    // Updates the counts and heights from a changed node up to the root, and rotates where the tree is out of balance.
    private void FixUp(int node)
    {
        while (node != 0)
        {
            Update(node);
            int left = _nodes[node].Left, right = _nodes[node].Right;
            int balance = _nodes[left].Height - _nodes[right].Height;
            if (balance > 1)
            {
                if (_nodes[_nodes[left].Left].Height < _nodes[_nodes[left].Right].Height) Rotate(left, _nodes[left].Right);
                node = Rotate(node, _nodes[node].Left);
            }
            else if (balance < -1)
            {
                if (_nodes[_nodes[right].Right].Height < _nodes[_nodes[right].Left].Height) Rotate(right, _nodes[right].Left);
                node = Rotate(node, _nodes[node].Right);
            }
            node = _nodes[node].Parent;
        }
    }

    // Rotates a child above its parent, and returns the child.
    private int Rotate(int parent, int child)
    {
        int grandparent = _nodes[parent].Parent;
        int moved;
        if (_nodes[parent].Left == child)
        {
            moved = _nodes[child].Right;
            _nodes[parent].Left = moved;
            _nodes[child].Right = parent;
        }
        else
        {
            moved = _nodes[child].Left;
            _nodes[parent].Right = moved;
            _nodes[child].Left = parent;
        }
        if (moved != 0) _nodes[moved].Parent = parent;
        _nodes[parent].Parent = child;
        _nodes[child].Parent = grandparent;
        if (grandparent == 0) _root = child;
        else if (_nodes[grandparent].Left == parent) _nodes[grandparent].Left = child;
        else _nodes[grandparent].Right = child;
        Update(parent);
        Update(child);
        return child;
    }

    private void Update(int node)
    {
        ref var n = ref _nodes[node];
        ref readonly var left = ref _nodes[n.Left];
        ref readonly var right = ref _nodes[n.Right];
        n.Height = (sbyte)(Math.Max(left.Height, right.Height) + 1);
        n.Total = left.Total + right.Total + n.Length;
        n.Visible = left.Visible + right.Visible + (n.IsHidden ? 0 : n.Length);
    }

    private int OwnVisibleCount(int node) => _nodes[node].IsHidden ? 0 : _nodes[node].Length;
}
