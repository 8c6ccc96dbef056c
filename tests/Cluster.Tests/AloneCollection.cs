namespace Hhs.Cluster.Tests;

/// <summary>Tests that others would disturb: they measure the whole process, or their failure detector takes a slow node for dead.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class AloneCollection
{
    internal const string Name = "alone";
}
