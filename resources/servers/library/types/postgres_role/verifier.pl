# Prints the SCRAM verifier of the password. Its rounds and salt are those of the verifier on standard input, or new ones.
# With the argument "judge", it copies the answers of get_many, and decides each line undecided=VERIFIER by PASSWORD<number>.
use strict;
use Digest::SHA qw(hmac_sha256 sha256);
use MIME::Base64;

my $password = $ENV{SETTLE_PROP_password};
my $scram = qr{^SCRAM-SHA-256\$(\d+):([\w+/=]+)\$[\w+/=]+:[\w+/=]+\z}a;

# Clients normalize a password before they hash it (SASLprep), unless it has characters that Unicode 3.2 lacks.
sub normalize {
    my $text = shift;
    return $text if $text !~ /[\x80-\xff]/ || !utf8::decode($text);
    require Unicode::Normalize;
    my $prohibited = '[\p{Cc}\p{Co}\P{In=3.2}]';
    if ($text !~ $prohibited) {
        $text =~ s/[\p{Zs}\x{200b}]/ /g;
        $text =~ s/[\x{ad}\x{34f}\x{1806}\x{180b}-\x{180d}\x{200c}\x{200d}\x{2060}\x{fe00}-\x{fe0f}\x{feff}]//g;
        $text = Unicode::Normalize::NFKC($text);
    }
    utf8::encode($text);
    return $text;
}

sub verifier {
    my ($rounds, $salt) = @_;
    my $text = normalize($password);
    my $key = my $round = hmac_sha256($salt . pack('N', 1), $text);
    $key ^= $round = hmac_sha256($round, $text) for 2 .. $rounds;
    return sprintf 'SCRAM-SHA-256$%d:%s$%s:%s', $rounds,
        map { encode_base64($_, '') } $salt, sha256(hmac_sha256('Client Key', $key)), hmac_sha256('Server Key', $key);
}

if ($ARGV[0] eq 'judge') {
    while (my $line = <STDIN>) {
        $password = $ENV{"PASSWORD$1"} if $line =~ /^\@resource=(\d+)$/;
        if (my ($stored) = $line =~ /^undecided=(.*)/) {    # after a refusal, get decides
            $line = $stored =~ $scram && verifier($1, decode_base64($2)) eq $stored ? "\@same=password\n" : "\@refuse=\n";
        }
        print $line;
    }
} elsif ($password =~ $scram || $password =~ /^md5[0-9a-f]{32}\z/) {
    print $password;
} elsif (<STDIN> =~ $scram) {
    print verifier($1, decode_base64($2));
} else {
    open my $random, '<:raw', '/dev/urandom' or die "open /dev/urandom: $!\n";
    read($random, my $salt, 16) == 16 or die "read /dev/urandom: $!\n";
    print verifier(4096, $salt);
}
