using Hhs.Model;
using static Hhs.Protocols.Tests.Pool.DiallerBench;

namespace Hhs.Protocols.Tests.Pool;

/// <summary>A dialler that is given inputs of all kinds in any order, by a driver that does what it is told, early or late.</summary>
public class RandomDialTests
{
    [Theory, Trait("Category", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public void Under_random_inputs_the_dialler_never_dials_an_address_twice_at_once_forgets_a_peer_or_leaks_state(bool isPage)
    {
        var settings = (isPage ? Usual.ForPage() : Usual) with { DialsMax = 3, DialsPerSecondMax = 4, SessionsPerKeyMax = 2 };
        for (int seed = 0; seed < 200; seed++)
        {
            try
            {
                new Run(settings, seed).ToEnd();
            }
            catch (Exception failure)
            {
                Assert.Fail($"seed {seed}: {failure}");
            }
        }
    }

    private sealed class Run(DialSettings settings, int seed)
    {
        private static readonly Destination[] All = [.. from key in Enumerable.Range(0, 4) from host in (string[])["a", "b"] select At(key, host)];

        private readonly Random _random = new(seed);
        private readonly DiallerBench _bench = new(settings, seed);
        private readonly HashSet<Destination> _kept = [], _dialled = [];
        private readonly Dictionary<PeerId, Destination> _greeting = [];
        private readonly HashSet<PeerId> _sessions = [];

        private Dialler Dialler => _bench.Dialler;

        private TimeSpan Now => _bench.Now;

        public void ToEnd()
        {
            for (int i = 0; i < 300; i++) Then(Step);
            foreach (var where in _kept.ToArray()) Then(() => Forget(where));
            Then(() => Dialler.GoOnline(Now));
            while (_dialled.Count + _sessions.Count > 0 || _bench.TimerAt is not null)
            {
                if (_dialled.Count > 0) Then(() => Fail(_dialled.First()));
                else if (_sessions.Count > 0) Then(() => End(_sessions.First()));
                else Then(_bench.Fire);
            }
            Assert.Equal(0, Dialler.Count);
        }

        private void Step()
        {
            _bench.Now += TimeSpan.FromMilliseconds(_random.Next(2) * _random.Next(600));
            var where = Any(All);
            switch (_random.Next(30))
            {
                case 0 or 1:
                    _kept.Add(where);
                    Dialler.AddPersistent(where, Now);
                    break;
                case 2: Forget(where); break;
                case 3 or 4: Dialler.RequestTopic(where, $"topic {_random.Next(3)}", Chance(), Chance(), Now); break;
                case 5: Dialler.TopicsOpened(Chance(), Now); break;
                case 6: Dialler.Woken(Now); break;
                case 7 when Chance(): Dialler.Block(where.KeyId); break;
                case 7 or 8: Dialler.Unblock(where.KeyId, Now); break;
                case 9 when Chance() && Chance(): Dialler.GoOffline("offline"); break;
                case 9 or 10: Dialler.GoOnline(Now); break;
                case 11 when Chance(): Dialler.Suspend(new(RejectCode.NotStored, "the disk is full"), Now); break;
                case 12 or 13: Dialler.Accepted(Begin(_bench.NextSession(), where)); break;
                case < 16 when _dialled.Count > 0: Fail(Any(_dialled)); break;
                case < 20 when _dialled.Count > 0: Connect(Any(_dialled)); break;
                case < 25 when _greeting.Count > 0: Identify(Any(_greeting.Keys)); break;
                case < 28 when _sessions.Count > 0: End(Any(_sessions)); break;
                case var _ when _bench.TimerAt is not null: _bench.Fire(); break;
            }
        }

        private void Then(Action input)
        {
            input();
            foreach (var effect in _bench.Take()) Check(effect);
            Assert.InRange(_dialled.Count, 0, settings.DialsMax);
            Assert.InRange(Dialler.Count, 0, All.Length + _sessions.Count);
            Assert.True(_kept.SetEquals(Dialler.PersistentTargets.Select(target => target.Where)));
            if (Dialler.IsOnline) Assert.All(Dialler.PersistentTargets, target => Assert.True(IsLookedAfter(target), $"{target.Where} is forgotten"));
        }

        private void Check(DialEffect effect)
        {
            switch (effect)
            {
                case DialEffect.Dial(var where):
                    Assert.True(Dialler.IsOnline);
                    Assert.True(_dialled.Add(where), $"{where} is dialled twice");
                    break;
                case DialEffect.Admit(var session): Assert.Contains(session, _sessions); break;
                case DialEffect.Close(var session, _): Assert.Contains(session, _sessions); break;
                case DialEffect.Offer(var session, _): Assert.Contains(session, _sessions); break;
                case DialEffect.Probe(var session): Assert.Contains(session, _sessions); break;
            }
        }

        // By what the driver has been told: a session, a dial, or a timer that is not too late.
        private bool IsLookedAfter(DialTarget target)
        {
            if (target.Session is { } session) return _sessions.Contains(session);
            if (_dialled.Contains(target.Where)) return true;
            if (target.IsDialling) return _dialled.Count == settings.DialsMax || _bench.TimerAt is not null;
            return _bench.TimerAt <= (target.DueAt < Now ? Now : target.DueAt) && target.DueAt <= Now + TimeSpan.FromMinutes(1);
        }

        private void Forget(Destination where)
        {
            _kept.Remove(where);
            Dialler.RemovePersistent(where);
        }

        private void Fail(Destination where)
        {
            _dialled.Remove(where);
            Dialler.Failed(where, "nobody is there", Now);
        }

        private void Connect(Destination where)
        {
            _dialled.Remove(where);
            var session = _bench.NextSession();
            if (Dialler.Connected(where, session, Now) is not null) Begin(session, where);
        }

        private PeerId Begin(PeerId session, Destination with)
        {
            _sessions.Add(session);
            _greeting.Add(session, with);
            return session;
        }

        private void Identify(PeerId session)
        {
            _greeting.Remove(session, out var with);
            Dialler.Identified(session, with.KeyId, Any<NodeInstance?>([null, Node(0), Node(0), Node(1)]), Chance() && Chance(), Now);
        }

        private void End(PeerId session)
        {
            _sessions.Remove(session);
            _greeting.Remove(session);
            var open = new SessionEnd(Chance() ? new(RejectCode.TimedOut, "silent") : null, TimeSpan.FromSeconds(_random.Next(20)), Chance(), Chance());
            Dialler.Ended(session, Any([open, open, new(Why: null, OpenFor: null), Declined($"topic {_random.Next(3)}"), Declined(null)]), Now);
        }

        private bool Chance() => _random.Next(2) == 0;

        private T Any<T>(IReadOnlyCollection<T> all) => all.ElementAt(_random.Next(all.Count));
    }
}
