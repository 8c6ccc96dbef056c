using Hhs.Actors.Node;

namespace Hhs.Actors.Collections;

/// <summary>A family of collections on an app's server, such as one board for each team. Source: docs/login.md.</summary>
public interface IReplicatedFamily
{
    /// <summary>The keys of the collections that exist, in ordinal order.</summary>
    Task<IReadOnlyList<string>> NamesAsync(CancellationToken cancel = default);
}

/// <summary>A family of maps.</summary>
public interface IReplicatedMaps<T> : IReplicatedFamily where T : notnull
{
    /// <summary>The collection that pages open as <c>FAMILY/KEY</c>. Its first use creates it.</summary>
    IReplicatedMap<T> this[string key] { get; }
}

/// <summary>A family of lists.</summary>
public interface IReplicatedLists<T> : IReplicatedFamily where T : notnull
{
    /// <inheritdoc cref="IReplicatedMaps{T}.this"/>
    IReplicatedList<T> this[string key] { get; }
}

/// <summary>A family of logs.</summary>
public interface IReplicatedLogs<T> : IReplicatedFamily where T : notnull
{
    /// <inheritdoc cref="IReplicatedMaps{T}.this"/>
    IReplicatedLog<T> this[string key] { get; }
}

/// <summary>A family of texts.</summary>
public interface IReplicatedTexts : IReplicatedFamily
{
    /// <summary>The text that pages open as <c>FAMILY/KEY</c>. Its first use creates it.</summary>
    Task<TextHandle> OpenAsync(string key, CancellationToken cancel = default);
}
