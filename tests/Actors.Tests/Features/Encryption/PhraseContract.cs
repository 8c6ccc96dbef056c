using System.Reflection;
using Hhs.Actors.Journal;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>A recovery phrase that was written down is in no file of a store. Each kind of store inherits these tests.</summary>
public abstract class PhraseContract : IDisposable
{
    private readonly KeyInMemory _key = new();
    private IPersistentJournal? _store;

    private protected SecretKey Identity { get; } = SecretKey.Generate(SystemRandom.Instance);

    private protected IPersistentJournal Store => _store ??= With(_key);

    /// <summary>Opens the test's store, or the same store once more.</summary>
    protected abstract IJournal Open();

    /// <summary>All bytes of the store.</summary>
    protected abstract IEnumerable<byte[]> Files();

    /// <summary>Openings that a cleaning may take: a server's own transactions can hold it up.</summary>
    protected virtual int OpeningsMax => 1;

    public virtual void Dispose()
    {
        _store?.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public void A_new_recovery_phrase_is_split_between_store_and_key_file_until_it_is_erased()
    {
        var own = new DeviceUser(Store, Identity);
        var person = own.GetOrCreate().Card.Person;
        var traces = new PhraseTraces(own.Secret!, Identity);
        Assert.Equal((PhraseLocation.Here, 32), (own.Phrase, _key.Bytes.Length));
        Assert.Empty(traces.In([.. Files(), _key.Bytes]));

        own.ErasePhrase();
        Assert.Equal((PhraseLocation.OnPaper, false, null), (own.Phrase, own.IsErasePending, own.Secret));
        Assert.Empty(_key.Bytes);
        Assert.Empty(traces.In(Files()));
        Assert.Equal(person, own.GetOrCreate().Card.Person);
        Assert.NotNull(own.Home);
    }

    [Theory]
    [InlineData(/* wasForgotten */ false, /* hasKeyFile */ true)]
    [InlineData(/* wasForgotten */ true, /* hasKeyFile */ true)]
    [InlineData(/* wasForgotten */ false, /* hasKeyFile */ false)]
    [InlineData(/* wasForgotten */ true, /* hasKeyFile */ false)]
    public void A_recovery_phrase_stored_by_an_older_release_can_be_erased_after_a_crash_at_any_step(bool wasForgotten, bool hasKeyFile)
    {
        Store.RecoveryKey = hasKeyFile ? _key : null;
        for (var stop = new Stop(0); ; stop = new(stop.Writes + 1))
        {
            var person = SecretKey.Generate(SystemRandom.Instance);
            var traces = new PhraseTraces(person, Identity);
            traces.WriteAsReleased(Store, wasForgotten);
            Assert.Contains(PhraseTraces.AsReleased, traces.In(Files()));   // so the search finds what it is for

            bool hasEnded = Run(stop, journal =>
            {
                new UserSetting(journal).Recover(null);
                new DeviceUser(journal, Identity).ErasePhrase();
            });
            AssertGoneOrWhole(person, traces);
            if (!hasEnded) continue;
            Assert.True(stop.Writes >= 2);
            return;
        }
    }

    [Fact]
    public void A_recovery_phrase_is_intact_or_fully_erased_after_a_crash_at_any_step_of_erasing()
    {
        for (var stop = new Stop(0); ; stop = new(stop.Writes + 1))
        {
            Store.PutSetting(StoreKeys.Person, null);
            var own = new DeviceUser(Store, Identity);
            own.GetOrCreate();
            var person = own.Secret!;
            bool hasEnded = Run(stop, journal => new DeviceUser(journal, Identity).ErasePhrase());
            AssertGoneOrWhole(person, new(person, Identity));
            if (!hasEnded) continue;
            Assert.True(stop.Writes >= 3);   // the setting, the zeros, the deletion
            return;
        }
    }

    /// <summary>For stores that nodes share: the second node makes its person while the first is about to write its own.</summary>
    private protected void AssertOnePersonForTwoNodes()
    {
        var otherKey = new KeyInMemory();
        using var other = With(otherKey);
        var second = new DeviceUser(other, Identity);
        _key.BeforeWrite = () =>
        {
            _key.BeforeWrite = null;
            second.GetOrCreate();
        };
        var first = new DeviceUser(Store, Identity);
        var person = first.GetOrCreate().Card.Person;
        Assert.Equal(person, second.Secret?.PublicKey);
        Assert.Equal(PhraseLocation.KeyMissing, first.Phrase);
        Assert.Empty(_key.Bytes);
        Assert.NotNull(first.Home);

        first.ErasePhrase();   // a page of the app has shown the phrase by one node, and has it confirmed by the other
        new UserSetting(other).Recover(null);
        Assert.Empty(otherKey.Bytes);
    }

    private IPersistentJournal With(IKeyFile key)
    {
        var store = (IPersistentJournal)Open();
        store.RecoveryKey = key;
        return store;
    }

    // After the next opening the phrase can still be shown, or nothing is left of it. Either way it goes when it is typed back.
    private void AssertGoneOrWhole(SecretKey person, PhraseTraces traces)
    {
        var own = new DeviceUser(Store, Identity);
        Tidy();
        if (own.Phrase == PhraseLocation.Here)
        {
            Assert.Equal(person.PublicKey, own.Secret!.PublicKey);
            own.ErasePhrase();
            if (OpeningsMax > 1) Tidy();
        }
        Assert.Equal((PhraseLocation.OnPaper, false), (own.Phrase, own.IsErasePending));
        Assert.Equal(person.PublicKey, own.Known!.Value.Card.Person);
        Assert.Empty(_key.Bytes);
        Assert.Empty(traces.In(Files()));
    }

    private void Tidy()
    {
        var setting = new UserSetting(Store);
        int openings = 0;
        do setting.Recover(null);
        while (setting.IsErasePending && ++openings < OpeningsMax);
    }

    private bool Run(Stop stop, Action<IJournal> work)
    {
        var journal = DispatchProxy.Create<IPersistentJournal, Stopping>();
        (((Stopping)journal).Store, ((Stopping)journal).BeforeWrite, _key.BeforeWrite) = (Store, stop.Count, stop.Count);
        try
        {
            work(journal);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
        finally
        {
            _key.BeforeWrite = null;
        }
    }

    private sealed record Stop(int Writes)
    {
        private int _done;

        public void Count()
        {
            if (_done++ >= Writes) throw new OperationCanceledException("the process was killed");
        }
    }

#pragma warning disable CA1852 // the runtime derives from it
    private class Stopping : DispatchProxy
#pragma warning restore CA1852
    {
        public IPersistentJournal? Store { get; set; }

        public Action? BeforeWrite { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (targetMethod!.Name is nameof(Store.PutSetting) or nameof(Store.TryReplaceSetting) or nameof(Store.EraseOldValues)) BeforeWrite!();
            return targetMethod.Invoke(Store, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
        }
    }

    private sealed class KeyInMemory : IKeyFile
    {
        public byte[] Bytes { get; private set; } = [];

        public Action? BeforeWrite { get; set; }

        public string Name => "key";

        public byte[] Read() => Bytes;

        public void Write(byte[] key)
        {
            BeforeWrite?.Invoke();
            Bytes = key;
        }

        public void Erase()
        {
            Write(new byte[Bytes.Length]);
            Write([]);
        }
    }
}
