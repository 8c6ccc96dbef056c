namespace Hhs.Model.States;

/// <summary>Builds the Merkle tree of a collection from items that are added in order.</summary>
internal sealed class TreeBuilder(ContentHash objectId, bool isKeyed)
{
    private readonly NodeCutter _cutter = new(objectId, isKeyed, 0);
    private readonly List<TreeNode> _leaves = [];

    public void Add(in TreeItem item)
    {
        if (_cutter.Add(item)) _leaves.Add(_cutter.Close(isEnded: true));
    }

    public StateTree Build()
    {
        if (_cutter.Count > 0 || _leaves.Count == 0) _leaves.Add(_cutter.Close(isEnded: false));
        return new(objectId, isKeyed, [.. _leaves]);
    }
}
