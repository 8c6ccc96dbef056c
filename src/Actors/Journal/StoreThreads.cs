using Akka.Actor;
using Hhs.Actors.Journal;

namespace Hhs.Actors;

/// <summary>Runs store calls on a bounded number of dedicated threads, because they can block for as long as a database is unreachable.</summary>
/// <remarks>For work with awaits between its store calls, see <see cref="StoreScheduler"/>.</remarks>
internal static class StoreThreads
{
    /// <summary>Runs the work on one of the few threads of <c>hhs.objects.dispatcher</c>, and returns its result or its exception.</summary>
    public static Task<T> RunAsync<T>(ActorSystem system, Func<T> work)
    {
        var completion = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.Dispatchers.Lookup(Dispatcher).Schedule(() =>
        {
            try
            {
                completion.SetResult(work());
            }
            catch (Exception failure)   // Pass every exception to the caller through the task.
            {
                completion.SetException(failure);
            }
        });
        return completion.Task;
    }

    /// <summary>Takes an actor that calls the store off the thread pool, if the store is on a database server.</summary>
    /// <remarks>Such actors have their own threads, so that loaded objects keep working while all loading threads wait.</remarks>
    public static Props OnStoreThreads(this Props props, IJournal? journal) =>
        journal?.Server is not null || journal is OutageTolerantJournal ? props.WithDispatcher(ReadersDispatcher) : props;

    public const string Dispatcher = "hhs.objects.dispatcher", ReadersDispatcher = "hhs.journal.readers.dispatcher";
}
