using System.Text;
using Hhs.Actors.Tests.Objects;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

public sealed class OwnPersonTests
{
    private static readonly SecretKey Person = SecretKey.FromSeed([.. Enumerable.Range(0, 32).Select(i => (byte)i)]);

    [Fact]
    public void A_recovery_phrase_has_24_words_and_parses_back_to_the_same_key()
    {
        var words = RecoveryPhraseWords.Write(Person);
        Assert.Equal(24, words.Count);
        Assert.True(RecoveryPhraseWords.TryRead(string.Join("\n", words).ToUpperInvariant(), out var read, out _));
        Assert.Equal(Person.PublicKey, read.PublicKey);
    }

    [Fact]
    public void A_mistyped_recovery_phrase_is_refused_with_the_reason()
    {
        string[] words = [.. RecoveryPhraseWords.Write(Person)];
        Assert.Contains("word 3", Why([words[0], words[1], "xxxx", .. words[3..]]), StringComparison.Ordinal);
        Assert.Contains("checksum", Why([words[1], words[0], .. words[2..]]), StringComparison.Ordinal);
        Assert.Contains("22 words", Why(words[2..]), StringComparison.Ordinal);
        Assert.NotEqual("", Why([]));

        static string Why(string[] typed) => RecoveryPhraseWords.TryRead(string.Join(' ', typed), out _, out var why) ? "" : why.Detail;
    }

    [Fact]
    public void A_phrase_that_is_entered_while_another_thread_creates_the_first_user_keeps_its_list_of_objects()
    {
        var journal = new FaultyJournal();
        var user = new DeviceUser(journal, SecretKey.Generate(SystemRandom.Instance));
        var recovery = new Thread(() => user.SwitchTo(Person));
        journal.BeforeSetting = name =>
        {
            if (name != StoreKeys.Home) return;
            journal.BeforeSetting = null;
            recovery.Start();
            // The other thread goes as far as it can: to its end, or to a lock.
            SpinWait.SpinUntil(() => !recovery.IsAlive || recovery.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
        };

        user.GetOrCreate();
        recovery.Join();

        Assert.Equal(HomeFirstEntries.Create(new(Person)).Hash, user.Home?[0].Hash);
    }

    [Fact]
    public void The_recovery_phrase_is_stored_encrypted_on_the_device_until_it_is_erased()
    {
        var journal = new MemoryJournal();
        var own = new DeviceUser(journal, SecretKey.Generate(SystemRandom.Instance));
        Assert.Null(own.Secret);
        var card = own.GetOrCreate().Card;
        Assert.Equal(card.Person, own.Secret!.PublicKey);
        Assert.True(journal.TryGetSetting(StoreKeys.Person, out var kept));
        var seed = new byte[SecretKey.SeedBytes];
        own.Secret!.CopySeedTo(seed);
        Assert.DoesNotContain(Convert.ToBase64String(seed), Encoding.UTF8.GetString(kept.Span), StringComparison.Ordinal);
        Assert.Null(new DeviceUser(journal, Person).Secret);   // whoever has the store alone
        own.ErasePhrase();
        Assert.Null(own.Secret);
        Assert.Equal(card.Person, own.GetOrCreate().Card.Person);
    }
}
