using Akka.Actor;

namespace Hhs.Actors.Tests;

internal static class ActorLookup
{
    /// <summary>Returns the actor at a path, or null. It repeats the question, because an actor that is stopping can drop it.</summary>
    public static async Task<IActorRef?> FindAsync(ActorSystem system, string path)
    {
        for (var timeout = TimeSpan.FromSeconds(2); ; timeout *= 2)
        {
            try
            {
                return (await system.ActorSelection(path).Ask<ActorIdentity>(new Identify(null), timeout)).Subject;
            }
            catch (AskTimeoutException) when (timeout < Eventually.Patience / 2)
            {
            }
        }
    }
}
