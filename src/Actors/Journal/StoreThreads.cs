using Akka.Actor;

namespace Hhs.Actors.Journal;

/// <summary>Runs store calls on the threads of <c>hhs.objects.dispatcher</c>, because they can block for as long as a database is unreachable.</summary>
internal static class StoreThreads
{
    /// <summary>Runs the work on one of the few threads of <c>hhs.objects.dispatcher</c>, and returns its result or its exception.</summary>
    public static Task<T> RunAsync<T>(ActorSystem system, Func<T> work)
    {
        var completion = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.Dispatchers.Lookup("hhs.objects.dispatcher").Schedule(() =>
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
}
