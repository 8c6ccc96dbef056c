using System.Text;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The messages of docs/protocol/login.md.</summary>
public sealed class LoginMessageTests
{
    private static readonly SecretKey Device = SecretKey.FromSeed(new byte[32]), Writer = SecretKey.FromSeed([.. Enumerable.Repeat((byte)1, 32)]);
    private static readonly string Signature = Convert.ToBase64String(Device.Sign([]));

    [Fact]
    public void Each_login_message_has_the_documented_format_and_round_trips()
    {
        var id = ContentHash.Of("a board"u8);
        (LoginMessage Message, string Json)[] all =
        [
            (new LoginMessage.Welcome("u", Device.KeyId), $"""["welcome","u","{Device.KeyId}"]"""),
            (new LoginMessage.Open("boards/a"), """["open","boards/a"]"""),
            (new LoginMessage.Opened("boards/a", Access.Write, "map", [id]), $"""["opened","boards/a","2","map","{id}"]"""),
            (new LoginMessage.Opened("boards/a", Access.None, "", []), """["opened","boards/a","0",""]"""),
            (new LoginMessage.Opened("boards/a", Access.None, "", []) { IsGrantUnknown = true }, """["opened","boards/a","0","","1"]"""),
            (new LoginMessage.Retired("boards/a", Writer.KeyId), $"""["retired","boards/a","{Writer.KeyId}"]"""),
            (new LoginMessage.Opened("boards/a", Access.Write, "map", [id, id]) { Grant = new(Signature, Signature, Signature) },
                $"""["granted","boards/a","map","{id}","{id}","{Signature}","{Signature}","{Signature}"]"""),
            (new LoginMessage.Trouble("", "busy"), """["trouble","","busy"]"""),
            (new LoginMessage.Welcome("u", Device.KeyId) { Version = 2 }, $"""["welcome","u","{Device.KeyId}","2"]"""),
            (new LoginMessage.Hello(5) { Address = "app.example/sync" }, """["hello","5","","app.example/sync"]"""),
            (new LoginMessage.Hello(5) { WantsSchemas = true, Address = "a:81/" }, """["hello","5","schemas","a:81/"]"""),
            (new LoginMessage.StoreMark("m") { HasNewAddress = true }, """["mark","m","new-address"]"""),
            (new LoginMessage.Trouble("", "a copy") { IsOtherServer = true }, """["trouble","","a copy","other-server"]"""),
            (new LoginMessage.Schema("boards/", "[{}]"), """["schema","boards/","[{}]"]"""),
            (new LoginMessage.Schema("boards/", "[{}]") { AllowsSharedEntries = true }, """["schema","boards/","[{}]","shared"]"""),
            (new LoginMessage.Retired("boards/a", Writer.KeyId) { MayReplay = true }, $"""["retired","boards/a","{Writer.KeyId}","1"]"""),
            (new LoginMessage.Refused("boards/a", id, "k", "No.", More: true), $"""["refused","boards/a","{id}","k","No.","1"]"""),
            (new LoginMessage.Receipt("boards/a", $"{id}", Position.Of(id)), $"""["receipt","boards/a","{id}","{id}"]"""),
            (new LoginMessage.Welcome("u", Device.KeyId) { Version = 2, KeptFamilies = ["jobs"] }, $"""["welcome","u","{Device.KeyId}","2","jobs"]"""),
            (new LoginMessage.Open("boards/a") { Copy = new(Generation: 7, HasGrant: true, [Writer.KeyId]) },
                $"""["open","boards/a","","","7","1","0","{Writer.KeyId}"]"""),
            (new LoginMessage.Moved("boards/a", 7, id, Position.Of(id)) { From = 0 }, $"""["moved","boards/a","7","0","{id}","{id}"]"""),
            (new LoginMessage.StoreMark("AAAA"), """["mark","AAAA"]"""),
            (new LoginMessage.GenerationRecord("a", "AAAA"), """["generation","a","AAAA"]"""),
            (new LoginMessage.ShowGeneration("a"), """["show-generation","a"]"""),
            (new LoginMessage.Restored(), """["restored"]"""),
            (new LoginMessage.ListWrites("a", 5, Position.Empty) { Authors = ListedAuthors.Others, Since = 7 }, """["list-writes","a","5","1","0","7"]"""),
            (new LoginMessage.LostWrites("a", [new(default, "k", "1")], LostWritesKind.More), $"""["lost-writes","a","0","{default(ContentHash)}","k","1"]"""),
            (new LoginMessage.Size("boards/a", 900), """["size","boards/a","900"]"""),
            (new LoginMessage.LastWrite("boards/a", 8), """["last-write","boards/a","8"]"""),
            (new LoginMessage.LastWrite("boards/a", 8) { OtherBranch = Position.Of(id) }, $"""["last-write","boards/a","8","{id}"]"""),
            (new LoginMessage.Moved("boards/a", 7, id, Position.Empty), $"""["moved","boards/a","7","","{id}"]"""),
            (new LoginMessage.Held("boards/a", id), $"""["held","boards/a","{id}"]"""),
            (new LoginMessage.Recheck("boards/a", Position.Of(id)), $"""["recheck","boards/a","{id}"]"""),
            (new LoginMessage.Recheck("boards/a", Position.Of(id)) { Bounds = new(id, id, id) }, $"""["recheck","boards/a","{id}","","{id}","{id}","{id}"]"""),
            (new LoginMessage.Recheck("boards/a", Position.Empty), """["recheck","boards/a"]"""),
            (new LoginMessage.Saved("boards/a", [id], [Writer.KeyId.Hash]), $"""["saved","boards/a","{id}","","{Writer.KeyId}"]"""),
            (new LoginMessage.Saved("boards/a", [], []), """["saved","boards/a",""]"""),
            (new LoginMessage.Gone("boards/a", "deleted"), """["gone","boards/a","deleted"]"""),
            (new LoginMessage.Close("boards/a"), """["close","boards/a"]"""),
            (LoginMessage.Keep.Split("jobs", []).Single(), """["keep","jobs","0"]"""),
            (new LoginMessage.DecisionDigest(2, "AAAA", IsNew: false), """["decision-digest","2","AAAA","0"]"""),
            (new LoginMessage.DecisionRequest(), """["decision-request"]"""),
            (LoginMessage.Decisions.Split(2, ["BBBB"], "AAAA").Single(), """["decisions","2","0","AAAA","BBBB"]"""),
            (new LoginMessage.Ended(), """["ended"]"""),
        ];
        foreach (var (message, json) in all)
        {
            Assert.Equal(Marked(json), message.ToBytes());
            Assert.True(LoginMessage.TryRead(Marked(json), out var read), json);
            Assert.Equal(Marked(json), read.ToBytes());
        }
    }

    [Fact]
    public void A_batch_has_one_line_for_each_message_and_round_trips()
    {
        LoginMessage[] messages = [new LoginMessage.Trouble("a", "two\nlines"), new LoginMessage.Open("b")];
        byte[] bytes = new LoginMessage.Batch(messages).ToBytes();
        Assert.Equal(LoginMessage.BatchMark, bytes[0]);
        Assert.Equal("""["open","b"]""", Encoding.UTF8.GetString(bytes).Split('\n')[1]);
        Assert.True(LoginMessage.TryRead(bytes, out var read));
        Assert.Equal(messages, Assert.IsType<LoginMessage.Batch>(read).Messages);
    }

    [Fact]
    public void Parsing_a_batch_reports_an_unknown_message_and_refuses_too_many_messages()
    {
        Assert.True(LoginMessage.TryRead([LoginMessage.BatchMark, .. "[\"new\"]\n[\"ended\"]"u8], out var read));
        Assert.True(read is LoginMessage.Batch { HasUnknown: true, Messages: [LoginMessage.Ended] });
        var tooMany = new LoginMessage.Batch([.. Enumerable.Repeat(new LoginMessage.Ended(), LoginMessage.Batch.CountMax + 1)]);
        Assert.False(LoginMessage.TryRead(tooMany.ToBytes(), out _));
        Assert.False(LoginMessage.TryRead([LoginMessage.BatchMark], out _));
    }

    [Theory]
    [InlineData(1), InlineData(3000)]
    public void Many_messages_are_written_as_readable_batches_of_a_limited_size(int nameLength)
    {
        LoginMessage[] messages = [.. Enumerable.Range(0, 300).Select(number => new LoginMessage.Open(new string('a', nameLength) + number))];
        var batches = LoginMessageCodec.WriteBatches(messages).ToList();
        Assert.InRange(batches.Count, 3, 20);
        Assert.All(batches, bytes => Assert.InRange(bytes.Length, 1, 1 + (52 << 10)));
        Assert.Equal(messages, batches.SelectMany(bytes => LoginMessage.TryRead(bytes, out var read) ? ((LoginMessage.Batch)read).Messages : []));
    }

    [Fact]
    public void The_proof_that_a_device_owns_a_writer_key_in_a_login_message_is_valid_for_that_device_only()
    {
        Assert.True(LoginMessage.TryRead(LoginMessage.Open.By("boards/a", Writer, Device.KeyId).ToBytes(), out var read));
        var open = Assert.IsType<LoginMessage.Open>(read);
        Assert.True(open.IsProvedFor(Device.KeyId));
        Assert.False(open.IsProvedFor(Writer.KeyId));
    }

    [Fact]
    public void Login_welcome_messages_that_differ_only_in_protocol_version_are_equal() =>
        Assert.Equal(new LoginMessage.Welcome("u", Device.KeyId), new LoginMessage.Welcome("u", Device.KeyId) { Version = 2 });

    [Theory]
    [InlineData(128, 128), InlineData(5000, 0)]
    public void The_message_that_refuses_a_write_fits_the_message_size_limit_with_any_item_key_and_reason(int keyLength, int sentLength)
    {
        var refusal = new LoginMessage.Refused(new('\u20ac', 128), Device.KeyId.Hash, new('\u0001', keyLength), new('\u0001', 5000), More: false);
        Assert.True(LoginMessage.TryRead(refusal.ToBytes(), out var read));
        Assert.Equal(sentLength, Assert.IsType<LoginMessage.Refused>(read).Key.Length);
    }

    [Fact]
    public void The_message_with_the_largest_allowed_item_schema_fits_the_message_size_limit() =>
        Assert.True(LoginMessage.TryRead(new LoginMessage.Schema(new('\u20ac', 129), new('"', LoginMessage.Schema.JsonBytesMax)).ToBytes(), out _));

    [Fact]
    public void The_server_report_of_saved_writes_is_truncated_to_fit_the_message_size_limit()
    {
        ContentHash[] many = [.. Enumerable.Range(0, 2000).Select(number => ContentHash.Of(BitConverter.GetBytes(number)))];
        Assert.True(LoginMessage.TryRead(new LoginMessage.Saved(new('\u20ac', 128), many, many).ToBytes(), out var read));
        var report = Assert.IsType<LoginMessage.Saved>(read);
        Assert.Equal(many[..LoginMessage.Saved.HeadsMax], report.Heads);
        Assert.Equal(many[..LoginMessage.Saved.FilesMax], report.MissingFiles);
    }

    [Fact]
    public void The_largest_server_receipt_for_saved_writes_round_trips_and_verifies_only_for_its_server_object_and_heads()
    {
        var heads = Position.Of([.. Enumerable.Range(0, LoginMessage.Receipt.HeadsMax).Select(number => ContentHash.Of(BitConverter.GetBytes(number)))]);
        var id = ContentHash.Of("a board"u8);
        Assert.True(LoginMessage.TryRead(new ReceiptIssuer(Device).Issue(new('\u20ac', 128), id, heads).ToBytes(), out var read));
        var receipt = Assert.IsType<LoginMessage.Receipt>(read);

        Assert.True(new ReceiptIssuer(Device).Verify(id, receipt));
        Assert.False(new ReceiptIssuer(Writer).Verify(id, receipt));
        Assert.False(new ReceiptIssuer(Device).Verify(heads[0], receipt));
        Assert.False(new ReceiptIssuer(Device).Verify(id, receipt with { Heads = Position.Of(heads[0]) }));
    }

    [Theory]
    [InlineData("""["hello","-1"]""")]
    [InlineData("""["refused","a","no hash","k","No.","0"]""")]
    [InlineData("""["receipt","a","short","no hash"]""")]
    [InlineData("""["recheck","a","no hash"]""")]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""["open"]""")]
    [InlineData("""["open",1]""")]
    [InlineData("""["open","a","no key","00"]""")]
    [InlineData("""["opened","a","3","map","x"]""")]
    [InlineData("""["opened","a","2","map"]""")]
    [InlineData("""{"open":"a"}""")]
    public void Parsing_refuses_a_malformed_login_message(string json) => Assert.False(LoginMessage.TryRead(Marked(json), out _));

    // A later release may add parts of another kind. Without the time, the device could not tell which of its writes the server lacks.
    [Theory]
    [InlineData("no hash")]
    [InlineData("")]
    public void A_last_write_with_a_malformed_entry_keeps_its_time_and_names_no_entries(string malformed)
    {
        var entry = ContentHash.Of("a write"u8);
        Assert.True(LoginMessage.TryRead(Marked($"""["last-write","a","8","{entry}","{malformed}"]"""), out var read));
        var last = Assert.IsType<LoginMessage.LastWrite>(read);
        Assert.Equal(8, last.Time);
        Assert.Empty(last.OtherBranch);
    }

    [Fact]
    public void Parsing_refuses_an_oversized_request_to_open_a_server_collection() =>
        Assert.False(LoginMessage.TryRead(new LoginMessage.Open(new('a', 4096)).ToBytes(), out _));

    private static byte[] Marked(string json) => [LoginMessage.Mark, .. Encoding.UTF8.GetBytes(json)];
}
