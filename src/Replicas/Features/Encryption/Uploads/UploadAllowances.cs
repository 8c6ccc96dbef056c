using System.Buffers.Binary;
using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>Counts the bytes that a private object has taken from authors who may not read any more. The sums survive a restart.</summary>
/// <remarks>
/// A current or removed member has one allowance for all devices. The person's own key has another, so that a thief cannot use it up.
/// All other authors share one, because a removed member can invent any number of guests on an old version.
/// The personal allowances also have a total, because a manager can remove invented persons before her own removal.
/// </remarks>
internal sealed class UploadAllowances(PrivateObject obj, CurrentMembers members, IJournal journal)
{
    private readonly Dictionary<string, Account> _accounts = [];
    private readonly HashSet<Account> _unsaved = [];

    /// <summary>One allowance, the key of its setting in the store, and the total that it also counts against.</summary>
    public sealed class Account(string setting, int bytesMax, Account? total)
    {
        public string Setting => setting;

        public Account? Total => total;

        public long SpentBytes { get; set; }

        public bool HasRoomFor(Entry entry) => OverheadOf(entry.Header) + JsonText.Write(entry.Payload).Length <= FreeBytes;

        private long FreeBytes => Math.Min(bytesMax - SpentBytes, total?.FreeBytes ?? bytesMax);
    }

    /// <summary>Returns the allowance that pays for an author's entries.</summary>
    public Account Of(string author)
    {
        string? person = obj.Claims.Of(author, obj.Scope.Log.FrontierVersion).FirstOrDefault()?.Person;
        if (person is not null && members.IsOrWasMember(person)) return LoadPersonal("devices", person, BytesMax);
        if (members.IsOrWasMember(author)) return LoadPersonal("person", author, PersonKeyBytesMax);
        return Load("others", BytesMax);
    }

    public void Charge(Account account, JournalEntry admitted)
    {
        account.SpentBytes += OverheadOf(admitted.Header) + admitted.Payload.Length + admitted.Tags.Length;
        _unsaved.Add(account);
        if (account.Total is { } total) Charge(total, admitted);
    }

    /// <summary>Stores the changed sums. Call it before the charged entries are stored, so that a crash renews no allowance.</summary>
    public void Save()
    {
        try
        {
            foreach (var account in _unsaved)
            {
                byte[] sum = new byte[sizeof(long)];
                BinaryPrimitives.WriteInt64BigEndian(sum, account.SpentBytes);
                journal.PutSetting(account.Setting, sum);
            }
            _unsaved.Clear();
        }
        catch (JournalException)
        {
            // The commit of the entries reports a full store. If that commit succeeds, the next call stores the sums.
        }
    }

    private Account LoadPersonal(string kind, string person, int bytesMax) => Load($"{kind} {person}", bytesMax, Load(kind, FullAllowancesMax * bytesMax));

    private Account Load(string name, int bytesMax, Account? total = null)
    {
        if (_accounts.TryGetValue(name, out var account)) return account;
        account = new($"{StoreKeys.Allowance}{obj.Id}/{name}", bytesMax, total);
        if (journal.TryGetSetting(account.Setting, out var sum) && sum.Length == sizeof(long))
            account.SpentBytes = BinaryPrimitives.ReadInt64BigEndian(sum.Span);
        return _accounts[name] = account;
    }

    private static int OverheadOf(Header header) => JournalEntry.OverheadBytes + (header.PrevEntryHashes.Count * ContentHash.SizeBytes);

    private const int BytesMax = 1 << 20;
    private const int PersonKeyBytesMax = 64 << 10;
    private const int FullAllowancesMax = 8;
}
