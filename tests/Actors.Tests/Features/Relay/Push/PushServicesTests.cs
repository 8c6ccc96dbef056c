using Akka.Configuration;
using Hhs.Actors.Relay;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Relay;

/// <summary>The list of push services, and the other settings. These tests only compare texts.</summary>
public sealed class PushServicesTests
{
    private static readonly PushServices Listed = new(["push.example", "*.many.example", "http://127.0.0.1:8080"]);

    [Theory]
    [InlineData("https://push.example/send/a:b", "push.example")]
    [InlineData("https://one.two.many.example/w/?token=a%2b", "*.many.example")]
    [InlineData("http://127.0.0.1:8080/a", "http://127.0.0.1:8080")]
    public void An_endpoint_of_a_listed_service_is_taken_unchanged(string endpoint, string service)
    {
        var (address, found) = Listed.Find(endpoint)!.Value;
        Assert.Equal((endpoint, service), (address.AbsoluteUri, found));
    }

    [Theory]
    [InlineData("http", "push.example/a"), InlineData("ftp", "push.example/a"), InlineData("https", "push.example:8443/a")]
    [InlineData("https", "sub.push.example/a"), InlineData("https", "notpush.example/a"), InlineData("https", "push.example.other.example/a")]
    [InlineData("https", "many.example/a"), InlineData("https", "toomany.example/a"), InlineData("https", "a.many.example.other.example/a")]
    [InlineData("https", "a.many.example:8443/a"), InlineData("http", "a.many.example/a"), InlineData("https", "push.example./a")]
    [InlineData("https", "user@push.example/a"), InlineData("https", "push.example@other.example/a"), InlineData("https", "@push.example/a")]
    [InlineData("https", "other.example\\@push.example/a"), InlineData("https", "other.example#.many.example/a"), InlineData("https", "other.example?.many.example/")]
    [InlineData("https", "other.example/.many.example/"), InlineData("https", "other.example%2f.many.example/"), InlineData("https", "ｐush.example/a")]
    [InlineData("https", "push.example/a\r\nHost: other.example"), InlineData(" https", "push.example/a"), InlineData("https", ""), InlineData("file", "/a")]
    [InlineData("http", "127.0.0.1:8081/a"), InlineData("https", "127.0.0.1:8080/a"), InlineData("http", "127.1:8080/a"), InlineData("http", "localhost:8080/a")]
    public void Any_other_endpoint_is_refused(string scheme, string rest) => Assert.Null(Listed.Find($"{scheme}://{rest}"));

    [Theory]
    [InlineData("fcm.googleapis.com"), InlineData("updates.push.services.mozilla.com"), InlineData("web.push.apple.com"), InlineData("wns2-par02p.notify.windows.com")]
    public void The_default_list_has_the_services_of_the_four_browsers(string host) =>
        Assert.NotNull(new PushServices(Read("").Services).Find($"https://{host}/a"));

    [Fact]
    public void Push_is_off_by_default_and_the_defaults_in_code_are_those_of_the_reference()
    {
        var (inCode, read) = (new PushSettings(), Read(""));
        Assert.False(read.Enabled);
        Assert.Equal(inCode.Services, read.Services);
        Assert.Equal(inCode, read with { Services = inCode.Services });
    }

    [Theory]
    [InlineData("services = [\"*\"]"), InlineData("services = [\"*.com\"]"), InlineData("services = [\"push.example/path\"]")]
    [InlineData("services = [\"https://push.example/\"]"), InlineData("services = [\"push.example:8443\"]"), InlineData("services = [\"Push.example\"]")]
    [InlineData("contact = \"ann@club.example\""), InlineData("contact = \"http://club.example\""), InlineData("contact = \"mailto: ann@club.example\"")]
    public void A_setting_that_cannot_work_is_refused_by_its_name(string setting) =>
        Assert.Contains($"hhs.relay.push.{setting.Split(' ')[0]}", Assert.Throws<ConfigurationException>(() => Read(setting)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_subject_of_a_token_is_the_contact_or_else_the_announced_site()
    {
        Uri[] announced = [new("ws://192.0.2.7:4000"), new("wss://club.example:443/relay")];
        Assert.Equal("https://club.example", VapidTokens.SubjectOf(null, announced));
        Assert.Equal("mailto:ann@club.example", VapidTokens.SubjectOf(Read("contact = \"mailto:ann@club.example\"").Contact, announced));
    }

    private static PushSettings Read(string setting) =>
        HhsSettings.FromConfig(ConfigurationFactory.ParseString(setting.Length == 0 ? "hhs {}" : $"hhs.relay.push.{setting}")).Relay.Push;
}
