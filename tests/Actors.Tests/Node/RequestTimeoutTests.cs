using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Passivation;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Actors.Tests.Node;

/// <summary>What a caller is told when nobody answers: an object can be at a node that has died.</summary>
public sealed class RequestTimeoutTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(50);
    private static readonly ContentHash Id = CanonicalJson.Hash("an object");

    [Fact(Timeout = Hang.Test)]
    public async Task A_timeout_says_that_the_outcome_is_unknown_for_a_write_but_not_for_a_read()
    {
        var system = ActorSystem.Create("unanswered", LogProbe.Config);
        try
        {
            var silent = new Probe(system, "silent");
            var link = new NodeClient(system, silent.Ref, Soon);
            var write = new ObjectsProtocol.ToObject(Id, new ObjectProtocol.Apply(new SetMessages.Add("x")));
            var written = await Assert.ThrowsAsync<HhsException>(() => link.AskAsync<ObjectProtocol.Applied>(write, Soon));
            Assert.Equal(RejectCode.TimedOut, written.Why.Code);
            Assert.Contains("not known whether the write was applied", written.Message, StringComparison.Ordinal);
            // The request carries the caller's deadline. Timers use a coarser clock, so the timeout can come a few milliseconds before it.
            var request = Assert.IsType<ObjectProtocol.Awaited>((await silent.NextAsync<ObjectsProtocol.ToObject>()).Message);
            Assert.True(request.Left < Soon / 2, $"{request.Left} is left");
            await Eventually.Holds(() => request.IsLate, "the deadline has passed");

            var asked = await Assert.ThrowsAsync<HhsException>(() => link.AskAsync<ObjectProtocol.Status>(new ObjectsProtocol.ToObject(Id, ObjectProtocol.GetStatus.Instance), Soon));
            Assert.Equal(RejectCode.TimedOut, asked.Why.Code);
            Assert.DoesNotContain("write", asked.Message, StringComparison.Ordinal);
        }
        finally
        {
            await system.Terminate();
        }
    }
}
