using System.Text;

namespace Hhs.Node.Tests.Commands;

/// <summary>What Windows, Macs and spreadsheets write is read as it was meant, or refused by name.</summary>
public sealed class InputTextTests
{
    public static TheoryData<string, byte[]> Files => new()
    {
        { "UTF-8", "Käse\nmilk\n"u8.ToArray() },
        { "UTF-8 of Windows", [.. Encoding.UTF8.Preamble, .. "Käse\r\nmilk\r\n"u8] },
        { "UTF-16 of Windows", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes("Käse\r\nmilk\r\n")] },
        { "UTF-16, big-endian", [.. Encoding.BigEndianUnicode.Preamble, .. Encoding.BigEndianUnicode.GetBytes("Käse\nmilk\n")] },
        { "lines of old Macs", "Käse\rmilk\r"u8.ToArray() },
        { "no last line end", "Käse\r\nmilk"u8.ToArray() },
        { "two files joined", [.. "Käse\n"u8, .. Encoding.UTF8.Preamble, .. "milk\n"u8] },
    };

    [Theory]
    [MemberData(nameof(Files))]
    public void Lines_are_read_alike_with_each_supported_encoding_byte_order_mark_and_line_ending(string _, byte[] bytes)
    {
        using var text = new InputText(() => new MemoryStream(bytes), "it");
        Assert.Equal(("Käse", "milk", null), (text.ReadLine(), text.ReadLine(), text.ReadLine()));
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void A_pipe_that_delivers_one_byte_at_a_time_gives_the_same_lines(string _, byte[] bytes)
    {
        using var text = new InputText(() => new Trickle(bytes), "it");
        Assert.Equal(("Käse", "milk", null), (text.ReadLine(), text.ReadLine(), text.ReadLine()));
    }

    public static TheoryData<string, byte[]> Foreign => new()
    {
        { "line 1 is not UTF-8. Save it as UTF-8. If it is Latin-1", Encoding.Latin1.GetBytes("Käse\n") },
        { "line 1 is not UTF-8", [.. Encoding.UTF8.Preamble, .. Encoding.Latin1.GetBytes("Käse\n")] },
        { "line 50001 is not UTF-8", Encoding.Latin1.GetBytes(string.Concat(Enumerable.Repeat("milk\n", 50_000)) + "Käse\n") },
        { "line 1 is not UTF-8", "milk ä"u8.ToArray()[..^1] },
        { "line 1 has NUL characters, so it is UTF-16 without a byte order mark", Encoding.Unicode.GetBytes("milk\n") },
        { "line 1 has NUL characters, so it is UTF-16 without a byte order mark", Encoding.BigEndianUnicode.GetBytes("Käse\n") },
        { "line 2 has NUL characters", "milk\na\0b\n"u8.ToArray() },
        { "line 2 is not UTF-16", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes("milk\n"), 0x3d, 0xd8, (byte)'a', 0] },
        { "line 2 is not UTF-16", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes("milk\n"), (byte)'a'] },
    };

    [Theory]
    [MemberData(nameof(Foreign))]
    public void Text_in_an_unsupported_encoding_is_refused_with_the_reason(string says, byte[] bytes)
    {
        using InputText lines = new(() => new MemoryStream(bytes), "it"), whole = new(() => new MemoryStream(bytes), "it");
        Assert.Contains($"it: {says}", Assert.Throws<CommandException>(() => ReadAll(lines)).Message, StringComparison.Ordinal);
        Assert.Contains(says, Assert.Throws<CommandException>(whole.ReadToEnd).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Standard_input_accepts_UTF_16_and_refuses_Latin_1_with_and_without_a_running_node()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        await AddAsync("milk");
        await using (var serving = data.StartHere("serve", "--listen", "ws://127.0.0.1:0"))
        {
            await serving.LineWithAsync("listening");
            await AddAsync("bread");
        }

        async Task AddAsync(string element)
        {
            var added = await PipeAsync([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes($"{element}\r\n")]);
            Assert.True(added.Code == 0, added.Errors);
            Assert.Equal(element, Assert.Single(added.Json).GetProperty("added").GetString());
            var refused = await PipeAsync(Encoding.Latin1.GetBytes("honey\nKäse\n"));
            Assert.Equal((ExitCode.BadInput, ""), (refused.Code, refused.Output));
            Assert.Contains("standard input: line 2 is not UTF-8", refused.Errors, StringComparison.Ordinal);
        }

        async Task<HhsProcess.Outcome> PipeAsync(byte[] bytes)
        {
            await using var adding = data.Start("add", "s", "--stdin", "--json");
            await adding.Input.BaseStream.WriteAsync(bytes);
            adding.Input.Close();
            string output = await adding.Output.ReadToEndAsync(TestContext.Current.CancellationToken);
            return new(await adding.EndAsync(), output, adding.Errors);
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task An_invalid_byte_late_in_the_input_stores_nothing_from_a_file_and_reports_the_stored_lines_from_a_pipe(bool served)
    {
        Platform.NeedsUnix("sh");
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        string file = Path.Combine(data.Path, "list");
        File.WriteAllBytes(file, [.. Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 10_000).Select(i => $"element {i}\n"))), .. Encoding.Latin1.GetBytes("Käse\n")]);
        await using var serving = served ? data.StartHere("serve", "--listen", "ws://127.0.0.1:0") : null;
        if (serving is not null) await serving.LineWithAsync("listening");
        var (output, errors) = await ShellAsync("exec \"$0\" add s --stdin --data \"$1\" <\"$2\"");
        Assert.Equal("", output);
        Assert.Contains("line 10001 is not UTF-8", errors, StringComparison.Ordinal);
        (output, errors) = await ShellAsync("cat \"$2\" | \"$0\" add s --stdin --data \"$1\"");
        string[] added = output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.InRange(added.Length, 1, 10_000);
        Assert.Contains($"Stored before that: {added.Length}, the last of them element {added.Length - 1}.", errors, StringComparison.Ordinal);

        async Task<(string Output, string Errors)> ShellAsync(string script)
        {
            using var shell = System.Diagnostics.Process.Start(new System.Diagnostics.ProcessStartInfo("sh", ["-c", script, Path.Combine(AppContext.BaseDirectory, "hhs"), data.Path, file]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
            var errors = shell.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
            string output = await shell.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
            await shell.WaitForExitAsync(TestContext.Current.CancellationToken);
            Assert.Equal(ExitCode.BadInput, shell.ExitCode);
            return (output, await errors);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Transaction_and_configuration_files_accept_UTF_8_and_UTF_16_and_refuse_Latin_1()
    {
        using var data = new DataFolder();
        Assert.Equal(0, (await data.HhsAsync("create", "space", "shop")).Code);
        Assert.Equal(0, (await data.HhsAsync("member", "shop", "stock", "counter", "--initial", "3")).Code);
        foreach (var encoding in (Encoding[])[Encoding.UTF8, Encoding.Unicode])
        {
            string sale = Path.Combine(data.Path, "sale.json"), config = Path.Combine(data.Path, "hhs.conf");
            File.WriteAllText(sale, "{\"do\":[\"stock add -1\"]}\r\n", encoding);
            File.WriteAllText(config, "hhs.objects.active-max = 100\r\n", encoding);
            var sold = await data.HhsAsync("tx", "shop", "--file", sale, "--config", config);
            Assert.True(sold.Code == 0, sold.Errors);
        }
        var empty = await data.HhsAsync("tx", "shop", "--file", data.Write("empty", ""));
        Assert.Equal(ExitCode.BadInput, empty.Code);
        Assert.Contains("is empty", empty.Errors, StringComparison.Ordinal);
        string latin = Path.Combine(data.Path, "latin");
        File.WriteAllBytes(latin, Encoding.Latin1.GetBytes("# Käse"));
        foreach (string[] command in (string[][])[["tx", "shop", "--file", latin], ["list", "--config", latin]])
        {
            var refused = await data.HhsAsync(command);
            Assert.Equal(ExitCode.BadInput, refused.Code);
            Assert.Contains($"{latin}: line 1 is not UTF-8", refused.Errors, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_identity_file_that_an_editor_saved_in_another_encoding_keeps_its_key()
    {
        using var data = new DataFolder();
        string file = Path.Combine(data.Path, "identity.json"), keyId = await TypeCommandsTests.KeyId(data), text = File.ReadAllText(file).ReplaceLineEndings("\r\n");
        foreach (var encoding in (Encoding[])[Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode])
        {
            File.WriteAllText(file, text, encoding);
            Assert.Equal(keyId, await TypeCommandsTests.KeyId(data));
        }
    }

    [Fact]
    public async Task Arguments_lose_byte_order_marks_and_carriage_returns()
    {
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        var added = await data.HhsAsync("add", "s\r", "\ufeffbread\r", "two\r\nlines", "--json");
        Assert.True(added.Code == 0, added.Errors);
        Assert.Equal(["bread", "two\nlines"], added.Json.Select(line => line.GetProperty("added").GetString()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Arguments_that_are_not_UTF_8_are_refused()
    {
        Platform.NeedsLinux("arguments that are not UTF-8");
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        using var shell = System.Diagnostics.Process.Start(new System.Diagnostics.ProcessStartInfo("sh", ["-c", "exec \"$0\" add s \"$(printf 'M\\374ller')\" --data \"$1\"", Path.Combine(AppContext.BaseDirectory, "hhs"), data.Path]) { RedirectStandardError = true })!;
        Assert.Contains("an argument is not UTF-8", await shell.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken), StringComparison.Ordinal);
        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(ExitCode.BadInput, shell.ExitCode);
        Assert.Equal(0, (await data.HhsAsync("add", "s", "M\ufffdller")).Code);   // typed so
    }

    private sealed class Trickle(byte[] bytes) : MemoryStream(bytes)
    {
        public override int Read(Span<byte> buffer) => base.Read(buffer[..1]);
    }

    private static void ReadAll(InputText text)
    {
        while (text.ReadLine() is not null) { }
    }
}
