using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Swarm;
using Hhs.Protocols.Tests.Sync;
using Hhs.Protocols.Tests.Tracker;

namespace Hhs.Protocols.Tests;

/// <summary>Machines that name their next wake-up, through whatever may happen to them. Those that sync are watched in the same way by each simulation.</summary>
public class WakeUpTests
{
    [Theory]
    [MemberData(nameof(Seeds))]
    public void The_dialling_of_discovered_peers_does_not_busy_loop_on_its_timer_under_random_inputs(int seed)
    {
        var random = new Random(seed);
        var settings = SwarmSettings.Default with { TargetPeers = random.Next(1, 4), PeersMax = random.Next(1, 6), DialsMax = random.Next(1, 4) };
        var swarm = new TopicSwarm(new(ContentHash.Of("self"u8)), settings);
        var dialled = new List<SwarmCandidate>();
        int woken = 0, joined = 0;
        TimeSpan now = default, wake = default;
        Do(new SwarmInput.Activated(now));
        for (int i = 0; i < 300; i++)
        {
            now += TimeSpan.FromSeconds(random.Next(3) == 0 ? 0 : random.Next(60));
            switch (random.Next(6))
            {
                case 0: Do(new SwarmInput.CandidatesFound([Candidate(random.Next(12))], now)); break;
                case 1 when dialled.Count > 0: Do(new SwarmInput.DialFailed(dialled[^1], now)); break;
                case 2 when dialled.Count > 0: Do(new SwarmInput.PeerOpened(new($"{joined++}"), dialled[^1].KeyId, now)); break;
                case 3 when swarm.Peers.Count > 0: Do(new SwarmInput.PeerClosed(swarm.Peers.First(), now)); break;
                case 4 when random.Next(4) == 0: Do(new SwarmInput.Reachable(Candidate(random.Next(12)).KeyId, now)); break;
                default: Idle(TimeSpan.FromMinutes(random.Next(20))); break;
            }
        }
        woken = 0;
        Idle(TimeSpan.FromHours(10));
        // By then all pauses are at their longest; 12 candidates may each be dialled once in five minutes.
        Assert.InRange(woken, 1, 10 * 12 * 13 * 2);

        void Idle(TimeSpan time)
        {
            var end = now + time;
            for (; wake <= end; woken++)
            {
                now = wake > now ? wake : now;
                WakeUps.Check(Do(new SwarmInput.TimerFired(now)));
            }
            now = end;
        }

        List<TimeSpan> Do(SwarmInput input)
        {
            var effects = swarm.Advance(input);
            dialled.AddRange(effects.OfType<SwarmEffect.Dial>().Select(d => d.Candidate));
            var armed = effects.OfType<SwarmEffect.ArmTimer>().Select(a => a.After).ToList();
            wake = now + Assert.Single(armed);   // without one it would never look again
            return armed;
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_tracker_client_does_not_busy_loop_on_its_timer_under_random_inputs(int seed)
    {
        var random = new Random(seed);
        var schedule = new TrackerSchedule(new(TrackerRegistryTests.Key(0), ["ws://me.example:1"]), new(), new SeededRandom(seed));
        TrackerRequest? asked = null;
        TimeSpan now = default;
        TimeSpan? wake = null;
        for (int i = 0; i < 300; i++)
        {
            now += TimeSpan.FromSeconds(random.Next(3) == 0 ? 0 : random.Next(60));
            string[] topics = [.. Enumerable.Range(0, random.Next(5)).Select(t => $"{t}")];
            switch (random.Next(7))
            {
                case 0: Do(new TrackerScheduleInput.Carried(topics, now)); break;
                case 1: Do(new TrackerScheduleInput.Find($"{random.Next(5)}", ["ws"], now)); break;
                case 2: Do(new TrackerScheduleInput.Addresses(random.Next(2) == 0 ? [] : [$"ws://me.example:{random.Next(3)}"], now)); break;
                case 3 when asked is not null: Answer(new TrackerResponse.Error("no")); break;
                case 4 when asked is not null: Do(new TrackerScheduleInput.Failed(now)); break;
                case 5 when asked is TrackerRequest.Announce announce: Answer(new TrackerResponse.AnnounceAck([.. announce.Entries.Select(_ => 60.0)])); break;
                case 5 when asked is TrackerRequest.Leave: Answer(new TrackerResponse.LeaveAck()); break;
                case 5 when asked is TrackerRequest.Query: Answer(new TrackerResponse.QueryResponse([])); break;
                default:
                    var end = now + TimeSpan.FromMinutes(random.Next(20));
                    while (asked is null && wake <= end)
                    {
                        now = wake > now ? wake.Value : now;
                        WakeUps.Check(Do(new TrackerScheduleInput.TimerFired(now)));
                    }
                    now = end;
                    break;
            }
        }

        void Answer(TrackerResponse response)
        {
            asked = null;
            Do(new TrackerScheduleInput.Answered(response, now));
        }

        List<TimeSpan> Do(TrackerScheduleInput input)
        {
            if (input is TrackerScheduleInput.Failed) asked = null;
            var effects = schedule.Advance(input);
            asked = effects.OfType<TrackerScheduleEffect.Exchange>().LastOrDefault()?.Request ?? asked;
            var armed = effects.OfType<TrackerScheduleEffect.ArmTimer>().Select(a => a.After).ToList();
            if (armed.Count > 0) wake = now + armed[^1];
            else if (input is TrackerScheduleInput.TimerFired) wake = null;
            return armed;
        }
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 50)];

    private static SwarmCandidate Candidate(int number) => new(new KeyId(ContentHash.Of(BitConverter.GetBytes(number))), $"ws://127.0.0.1:{4000 + number}");
}
