using Akka.Actor;
using Hhs.Model.Identity;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Mesh;

// Transfers of attachments name peers by their keys. Each session knows the rest.
public sealed partial class MeshActor
{
    private long _admissions;

    private IEnumerable<Session> Visitable => _sessions.Values.Where(session => session is { Info: not null, Admission: not null });

    private void ReceiveVisits()
    {
        Receive<VisitProtocol.GetSources>(get =>
        {
            var answers = Visitable.Select(session => AskAsync(session.Actor, get, new VisitProtocol.Sources([]))).ToArray();
            Task.WhenAll(answers).PipeTo(Sender, success: all => new VisitProtocol.Sources([.. all.SelectMany(some => some.Peers)]));
        });
        Receive<VisitProtocol.Look>(look =>
        {
            // The oldest, so that each look goes to the same one. If it is busy or ending, the next look tells more.
            if (With(look.Peer).MinBy(session => session.Admission) is not { } oldest) Sender.Tell(new VisitProtocol.Seen(null));
            else AskAsync(oldest.Actor, look, new VisitProtocol.Seen(new Visit())).PipeTo(Sender);
        });
        Receive<VisitProtocol.EndVisit>(end =>
        {
            foreach (var session in With(end.Peer)) session.Actor.Tell(end);
        });
    }

    private IEnumerable<Session> With(KeyId peer) => Visitable.Where(session => session.Info!.KeyId == peer);

    private static async Task<T> AskAsync<T>(IActorRef session, object question, T otherwise)
    {
        try
        {
            return await session.Ask<T>(question, SessionsAnswerWithin).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return otherwise;
        }
    }

    private static readonly TimeSpan SessionsAnswerWithin = TimeSpan.FromSeconds(5);
}
