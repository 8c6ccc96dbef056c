namespace Hhs.Model;

/// <summary>Builds the Merkle tree of a collection from items that are added in order.</summary>
internal sealed class TreeBuilder(ContentHash objectId, bool isKeyed)
{
    private readonly NodeChunker _chunker = new(objectId, isKeyed, 0);
    private readonly List<TreeNode> _leaves = [];

    public void Add(in TreeItem item)
    {
        if (_chunker.Add(item)) _leaves.Add(_chunker.Close(endsAtBoundary: true));
    }

    public StateTree Build()
    {
        if (_chunker.Count > 0 || _leaves.Count == 0) _leaves.Add(_chunker.Close(endsAtBoundary: false));
        return new(objectId, isKeyed, [.. _leaves]);
    }
}
