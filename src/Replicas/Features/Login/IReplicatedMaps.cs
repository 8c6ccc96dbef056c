using Hhs.Actors.Node;

namespace Hhs.Actors.Collections;

/// <summary>A family of collections on an app's server, such as one board for each team. Source: docs/login.md.</summary>
public interface IReplicatedFamily
{
    /// <summary>Returns the keys of the existing collections, in ordinal order.</summary>
    Task<IReadOnlyList<string>> NamesAsync(CancellationToken cancel = default);
}

/// <summary>A family of maps on an app's server, with one map for each key.</summary>
public interface IReplicatedMaps<T> : IReplicatedFamily where T : notnull
{
    /// <summary>
    /// Returns the collection for a key. Web pages open the same collection by the name <c>FAMILY/KEY</c>, where FAMILY is this family's
    /// name. The collection is created on first use.
    /// </summary>
    IReplicatedMap<T> this[string key] { get; }
}

/// <summary>A family of lists on an app's server, with one list for each key.</summary>
public interface IReplicatedLists<T> : IReplicatedFamily where T : notnull
{
    /// <inheritdoc cref="IReplicatedMaps{T}.this"/>
    IReplicatedList<T> this[string key] { get; }
}

/// <summary>A family of logs on an app's server, with one log for each key.</summary>
public interface IReplicatedLogs<T> : IReplicatedFamily where T : notnull
{
    /// <inheritdoc cref="IReplicatedMaps{T}.this"/>
    IReplicatedLog<T> this[string key] { get; }
}

/// <summary>A family of texts on an app's server, with one text for each key.</summary>
public interface IReplicatedTexts : IReplicatedFamily
{
    /// <summary>
    /// Opens the text for a key. Web pages open the same text by the name <c>FAMILY/KEY</c>, where FAMILY is this family's name.
    /// The text is created on first use.
    /// </summary>
    Task<TextHandle> OpenAsync(string key, CancellationToken cancel = default);
}
