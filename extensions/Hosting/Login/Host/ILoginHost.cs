using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Replicas;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>The surroundings of a <see cref="LoginServer"/>: a node in a web app, or the simulator.</summary>
/// <remarks>
/// The simulator has one thread and a virtual clock. So the classes that use this interface start work and wait only through it.
/// They use no <c>Task.Run</c> and no semaphore, and never act in the order of a hash table, which differs between processes.
/// </remarks>
internal interface ILoginHost : IServerObjects
{
    HhsLoginOptions Options { get; }

    ILogger Log { get; }

    ServerRecovery Recovery { get; }

    /// <summary>The value of <c>hhs.staging</c>, or null for the original server.</summary>
    string? Staging { get; }

    /// <summary>The value of <c>hhs.former-addresses</c>.</summary>
    IReadOnlyList<string> FormerAddresses { get; }

    /// <inheritdoc cref="StagingServer.TokenKeyFor" path="/summary"/>
    SecretKey TokenKey { get; }

    /// <summary>True if other instances of the app use the same store.</summary>
    bool IsShared { get; }

    /// <summary>The app's clock, which also dates its logins.</summary>
    TimeProvider Time { get; }

    /// <summary>The monotonic time. Like <see cref="DelayAsync"/>, it goes on while an app's test has stopped <see cref="Time"/>.</summary>
    TimeSpan Elapsed { get; }

    /// <summary>The families with <c>Keep</c>.</summary>
    IReadOnlyList<ServedName> KeptFamilies { get; }

    /// <summary>Starts work apart from the caller, on a thread that may use the store.</summary>
    Task RunAsync(Func<Task> work);

    Task DelayAsync(TimeSpan delay, CancellationToken cancel = default);

    /// <summary>Returns the app's registration that covers a name, or null.</summary>
    ServedName? RegistrationOf(string name);

    /// <inheritdoc cref="ServedObjects.FindAsync"/>
    Task<ServedCollection> FindAsync(string name);

    /// <summary>Finds registered names together, if that saves round trips to a database. The others need <see cref="FindAsync"/>.</summary>
    Dictionary<string, ServedCollection> FindSettled(IEnumerable<string> names) => [];

    /// <inheritdoc cref="ServedObjects.CreateForDeviceAsync"/>
    Task<ServedCollection> CreateForDeviceAsync(string name);

    /// <inheritdoc cref="GenerationSteps.IdOf(string, NameGeneration)"/>
    ContentHash IdOf(string name, NameGeneration generation);

    /// <summary>Runs work that changes the generations of collections.</summary>
    Task WithStepsAsync(Func<GenerationSteps, Task> work);

    /// <summary>Begins a series of calls of the app's callbacks.</summary>
    IAppScope CreateScope();

    /// <summary>Calls a family's <see cref="ServedName.WhileOpen"/> apart from the caller, in a scope of its own.</summary>
    Task CallWhileOpenAsync(ServedName family, string name, CancellationToken closed) => Task.CompletedTask;

    /// <summary>Downloads a file from a device that does not sync its collection. Returns true if the file is then complete.</summary>
    Task<bool> FetchFileAsync(KeyId device, ContentHash collection, SavedWrites.FileReference file, CancellationToken cancel);

    /// <summary>Tells the other instances that a user's rights may have changed. The message can be lost.</summary>
    void NotifyOtherInstances(ContentHash user);

    /// <summary>Runs work that no caller depends on, and logs its failure. An app's callback can throw anything.</summary>
    async Task TryAsync(Action<ILogger, Exception> logFailure, Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            logFailure(Log, failure);
        }
    }

    /// <summary>Calls the app's access callback in a scope of its own.</summary>
    async Task<Access> GetAccessAsync(ClaimsPrincipal user, string name)
    {
        await using var scope = CreateScope();
        return await scope.GetAccessAsync(user, name).ConfigureAwait(false);
    }
}
