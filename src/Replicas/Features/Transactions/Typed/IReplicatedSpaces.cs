namespace Hhs.Actors.Collections;

/// <summary>A family of spaces on an app's server, with one space for each key. Source: docs/server/transactions.md.</summary>
/// <remarks>A transaction of the server's own code is not checked, and is final when its call returns.</remarks>
/// <typeparam name="T">The class that declares the members of each space.</typeparam>
public interface IReplicatedSpaces<T> : IReplicatedFamily where T : class
{
    /// <inheritdoc cref="IReplicatedMaps{T}.this"/>
    IReplicatedSpace<T> this[string key] { get; }
}
