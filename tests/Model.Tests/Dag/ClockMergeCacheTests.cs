namespace Hhs.Model.Tests.Dag;

public class ClockMergeCacheTests
{
    private readonly ClockMergeCache _cache = new();
    private readonly object[] _nodes = [.. Enumerable.Range(0, ClockMergeCache.Capacity).Select(_ => new object())];
    private readonly object _other = new();

    [Fact]
    public void The_cache_keeps_all_results_up_to_its_capacity()
    {
        foreach (object node in _nodes) _cache.Set(node, _other, node);
        Assert.All(_nodes, node => Assert.Same(node, Find(node, _other)));
        Assert.All(_nodes, node => Assert.Null(Find(node, node)));
    }

    [Fact]
    public void A_full_cache_is_emptied_for_the_next_result()
    {
        foreach (object node in _nodes) _cache.Set(node, _other, node);
        _cache.Set(_other, _nodes[0], _other);
        Assert.Same(_other, Find(_other, _nodes[0]));
        Assert.All(_nodes, node => Assert.Null(Find(node, _other)));
    }

    private object? Find(object a, object b) => _cache.TryGet(a, b, out object? merged) ? merged : null;
}
